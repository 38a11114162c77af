#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/timing.h"

#include <map>
#include <utility>
#include <vector>

namespace goakt::node {

// Detects members that have been without their lease for so long that other members take over their
// actors. Such a member has paused its actors: it answers no asks, but its connections stay open.
// Calls to it would therefore wait until they time out, so the owner of this object fails them
// early. The detection uses only gossip, and never polls the actor registry. Not thread-safe.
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
