#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/members/abilities.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/liveness.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/members/node_meta.h"

#include <cstdint>
#include <string>

namespace goakt::cluster {

// Whether a member can run actors, as the Authority of this node judges. It decides who does the
// work. It never decides who owns a name, so an outdated value costs time but causes no duplicate.
enum class Standing : std::uint8_t {
  working,
  // It is starting, or its session in etcd has expired.
  no_session,
  // It is not on the side of a split that continues, or has not been accepted yet.
  split_off,
  // It registers names in another etcd than this node.
  other_store,
  // It has left or failed, or nothing can be sent to it because its metadata is invalid.
  gone
};

// A member of the cluster, with everything that this node knows about it without sending it a
// request. The defaults describe a healthy goaktd. Plain value.
struct Member {
  // The state of a member in the gossip protocol, as it is shown to operators.
  struct Gossip {
    Liveness liveness = Liveness::alive;
    // When that began, according to the clock of this process.
    WallTime since = {};
    HostPort address = {};
    std::uint32_t incarnation = 0;
  };

  MemberId id = {};
  // What people see of it (NodeNames). Its setting node.name is in `node`.
  std::string name = id.text();
  // When its process started.
  WallTime birthdate = {};
  bool is_self = false;
  bool is_leader = false;
  Standing standing = Standing::working;
  Abilities abilities = {};
  // What it has last reported. Until then, only the id and the address are set.
  MemberStatus status = {};
  // Empty if its metadata is invalid.
  NodeMeta node = {};
  Gossip gossip = {};

  // Returns where it is called.
  const NodeAddress& address() const { return status.remoting; }

  ProcessKey process() const {
    return MemberProcess{birthdate.time_since_epoch().count(), id.text()}.key();
  }

  bool is_present() const { return standing != Standing::gone; }

  bool is_peer() const { return is_present() && !is_self; }

  bool is_working() const { return standing == Standing::working; }

  // Returns true if gossip has lost it, and it has not left in order.
  bool has_failed() const { return gossip.liveness == Liveness::failed; }

  bool has_metadata() const { return !node.host.empty(); }
};

}  // namespace goakt::cluster
