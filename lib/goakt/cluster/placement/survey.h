#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/strand.h"
#include "goakt/cluster/members/member_health.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/peers.h"

#include <vector>

namespace goakt::cluster {

// What this node knows about a member without asking it. Plain value.
struct KnownMember {
  // Without its kinds and its number of actors.
  Host host;
  WallTime birthdate = {};
  MemberHealth health = MemberHealth::working;
  bool is_self = false;

  const NodeAddress& address() const { return host.status.remoting; }

  bool is_present() const { return health != MemberHealth::gone; }

  bool is_working() const { return health == MemberHealth::working; }
};

// Returns true if the work that one goaktd does for the whole cluster falls to this node: it is the
// oldest goaktd that is working and is not shutting down. `members` begin with the oldest. Two
// nodes may get true at the same time, so a duty must be safe without being exclusive.
GOAKT_API bool is_on_duty(const std::vector<KnownMember>& members);

// Asks the active members that are working for their kinds and loads, and returns those that
// respond in time, in the order of `members`. Does not fail.
coro::Task<Result<std::vector<Host>>> survey_hosts(coro::Strand& strand, Peers& peers,
                                                   std::vector<KnownMember> members,
                                                   Duration timeout);

}  // namespace goakt::cluster
