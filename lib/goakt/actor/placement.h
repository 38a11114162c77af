#pragma once

#include "goakt/actor/spawn_options.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace goakt {

// How the member of the cluster is chosen that runs a new actor. Corresponds to GoAkt's
// SpawnPlacement.
enum class Placement : std::uint8_t {
  round_robin,  // one after the other, in an order that all members share
  random,
  local,       // this node
  least_load,  // the member with the fewest actors
};

// Selects the datacenters that match all members that are not empty.
struct DatacenterSelector {
  std::string name = {};    // the name or the id
  std::string region = {};  // as in the setting datacenter.region
  std::string zone = {};    // as in the setting datacenter.zone
  // The datacenter must have each of these labels with that value.
  std::map<std::string, std::string> labels = {};

  // Returns true if no condition is set.
  bool empty() const { return name.empty() && region.empty() && zone.empty() && labels.empty(); }
};

// Options of ActorSystem::spawn_on.
struct SpawnOnOptions {
  // How the member is chosen among the eligible ones.
  Placement placement = Placement::round_robin;
  // The remoting address of a member, HOST:PORT, or its id. `placement` has no effect then.
  std::string node = {};
  // Only members that have `actor.role`, if it is set, are chosen. With `actor.singleton`, it is
  // the oldest one, whatever the other options say.
  KindOptions actor = {};
  // If it is not empty, the actor runs in an active datacenter that matches: in this one if
  // possible. In another one, a random member runs it. Errors: datacenter_record_not_found,
  // no_eligible_node (all that match are drained), datacenter_not_ready, datacenter_stale_records.
  DatacenterSelector datacenter = {};
};

// The options of ctx.spawn_on that can be written in the call itself. Unlike SpawnOnOptions, they
// are safe as a temporary in a co_await expression.
struct NodeChoice {
  Placement placement = Placement::round_robin;  // as in SpawnOnOptions
  std::string_view node = {};                    // as in SpawnOnOptions
  std::string_view role = {};                    // as SpawnOnOptions::actor.role
};

}  // namespace goakt
