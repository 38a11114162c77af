#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/members/member.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/roll/judgement.h"
#include "goakt/node/roll/machine.h"
#include "goakt/node/roll/trial_file.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace goakt::roll {

// Kubernetes replaces pods without a roll, and goes on only while the updated ones are ready. So a
// node that joins members with an older version does for itself what a roll would do: it takes its
// share, becomes ready only if it passes the watch, and otherwise gives its work back.
//
// The trial continues after the node has become ready. It ends when no member with an older version
// can take the work back. It also ends when most_taken_out() members have started after this one,
// so that late rejections cannot take too many pods out of service at once. As in a roll, a process
// that restarts during the trial is rejected and takes no share, unless no older member is left.
//
// A rejection lasts as long as the pod, across restarts of its process. The node serves in spite of
// it only while no older member can. It is kept in a TrialFile and not in a record, so no rollback
// has to cancel it, and a pod that replaces this one is judged anew.
class GOAKT_INTERNAL_API ReadinessGate {
 public:
  using Members = std::vector<cluster::Member>;

  // It starts its operations under this name.
  static constexpr const char* kCaller = "rollout";

  // What it has in common with a roll. Both block.
  struct Actions {
    // Returns the members and then this node, with their outcomes if they have responded.
    std::function<std::vector<SeenMember>(const Members&)> observe;
    // Moves a share of each kind from those members to this node.
    std::function<void(const std::vector<SeenMember>&)> take_share;
  };

  // Call it before the node of a cluster starts. The first two arguments must outlive it.
  ReadinessGate(const operations::LocalNode& node, operations::Health& health, Actions actions,
                TrialFile file, Logger log);

 private:
  // What this node knows about its version, from its share on.
  struct Trial {
    Trials kinds = {};
    std::vector<cluster::MemberId> compared = {};
    TimePoint watched_since = {};
    // Empty unless the version is rejected.
    std::string rejection = {};
  };

  Duration step();
  // Returns the members with which this node is compared now, the oldest first.
  Members predecessors(const cluster::ClusterView& view);
  bool is_otherwise_ready() const;

  bool is_rejected() const { return trial_ && !trial_->rejection.empty(); }

  void begin_trial(const Members& old);
  void resume_trial(const Members& old);
  void watch(const Members& old);
  void reject(std::string reason, const Members& old);
  void end_taking_back();
  void end_trial();
  void open();

  void renew_probation();
  void show_rejection();
  void leave_for_next_process(const std::string& rejection) const;

  const operations::LocalNode& node_;
  operations::Health& health_;
  const Actions actions_;
  const TrialFile file_;
  const Logger log_;

  // These belong to the thread.
  // It has let the node become ready.
  bool is_open_ = false;
  // A roll has started this process, and judges it.
  bool is_rolled_ = false;
  // When the older members were last no worse off than this node.
  TimePoint last_able_ = SystemClock::instance().now();
  // What the previous process of the pod has left, until it has become part of the trial.
  std::optional<std::string> inherited_ = file_.read();
  std::optional<Trial> trial_;
  // Differs from the numbers of all rolls.
  std::uint64_t probation_ = std::uint64_t{1} << 63;
  // Null unless the drain after a rejection is running.
  operations::OperationPtr taking_back_;
  TaskThread thread_{"goakt-checks"};
};

}  // namespace goakt::roll
