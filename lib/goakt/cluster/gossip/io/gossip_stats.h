#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/member.h"

#include <cstddef>
#include <vector>

namespace goakt::gossip {

struct MemberStatus : MemberInfo {
  // When the member entered its state, according to the clock of this process.
  WallTime since{};
};

// A snapshot of a member's view of the cluster, for inspection.
struct GossipStats {
  // All known members by name, including the local one, and dead members until they are removed.
  std::vector<MemberStatus> members;
  Counters counters;
  // The health score (Awareness): 0 is healthy.
  int health = 0;
  // Number of messages that are queued for broadcast.
  std::size_t queued = 0;
};

}  // namespace goakt::gossip
