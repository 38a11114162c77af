#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/member.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/roll/judgement.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace goakt::roll {

// Kubernetes replaces pods without a roll, and goes on only while the updated ones are ready. So an
// updated node judges itself, for as long as a member with an older version is at work.
class GOAKT_INTERNAL_API ReadinessGate {
 public:
  // Returns the outcomes of each member, in the same order.
  using Ask = std::function<std::vector<Result<Outcomes>>(const std::vector<cluster::Member>&,
                                                          const operations::LocalNode&, Duration)>;

  // Sets `rejection` to why this node is worse, or to an empty text. The arguments must outlive it.
  ReadinessGate(const operations::LocalNode& node, Guarded<std::string>& rejection, Ask ask);

 private:
  void compare();

  const operations::LocalNode& node_;
  Guarded<std::string>& rejection_;
  const Ask ask_;
  // These belong to the thread.
  bool is_worse_ = false;
  std::vector<cluster::MemberId> compared_;
  Trials trials_;
  // The counts of this node at the last comparison, if that has found nothing.
  Totals unsuspected_;
  std::optional<TimePoint> suspected_since_;
  TaskThread thread_{"goakt-checks"};
};

}  // namespace goakt::roll
