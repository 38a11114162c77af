#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/timing.h"

#include <map>
#include <utility>
#include <vector>

namespace goakt::node {

// Detects members that have lost their lease and have paused their actors for so long that other
// members take those actors over. Such a member keeps its connections open but answers no asks, so
// waiting for a broken connection would not reveal it. The detection uses only gossip, and never
// polls the actor registry. Not thread-safe.
class PausedMembers {
 public:
  // Returns each of them once for each pause.
  std::vector<cluster::Member> update(const cluster::ClusterView& view, TimePoint now) {
    std::vector<cluster::Member> overdue;
    auto earlier = std::exchange(deadlines_, {});
    for (const cluster::Member& member : view.peers()) {
      if (member.standing != cluster::Standing::no_session) continue;
      TimePoint deadline =
          earlier.try_emplace(member.id, now + cluster::kLostSessionGrace).first->second;
      if (deadline <= now) {
        overdue.push_back(member);
        deadline = TimePoint::max();
      }
      deadlines_[member.id] = deadline;
    }
    return overdue;
  }

 private:
  std::map<cluster::MemberId, TimePoint> deadlines_;
};

}  // namespace goakt::node
