#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/strand.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/peers.h"

#include <cstdint>
#include <vector>

namespace goakt::cluster {

// Where a member registers names: in the store of this node, in another one, or nowhere at the
// moment.
enum class StoreUse : std::uint8_t { same, another, none };

// What this node knows about a member without asking it. Plain value.
struct KnownMember {
  // Without its kinds and its number of actors.
  Host host;
  WallTime birthdate = {};
  // False if it has left or was declared dead.
  bool is_present = true;
  bool is_self = false;
  StoreUse store = StoreUse::same;

  const NodeAddress& address() const { return host.status.remoting; }
};

// Asks the active members that share the store for their kinds and loads, and returns those that
// respond in time, in the order of `members`. Does not fail.
coro::Task<Result<std::vector<Host>>> survey_hosts(coro::Strand& strand, Peers& peers,
                                                   std::vector<KnownMember> members,
                                                   Duration timeout);

}  // namespace goakt::cluster
