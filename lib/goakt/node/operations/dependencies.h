#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"

#include <cstdint>
#include <functional>
#include <string>

namespace goakt {
class ActorSystem;
class Kinds;
}  // namespace goakt

namespace goakt::cluster {
class ActorMover;
class Membership;
class PlacementService;
class SharedRules;
}  // namespace goakt::cluster

namespace goakt::config {
class Reloader;
}

namespace goakt::dmap {
class MapService;
}

namespace goakt::remote {
class Client;
}

namespace goakt::operations {

class Operations;

// What drains and rebalances work with. All of it must outlive them and their operations.
struct Parts {
  ActorSystem& system;
  const Kinds& kinds;
  const config::Reloader& configuration;
  const cluster::Membership& membership;
  WallTime birthdate;
  cluster::PlacementService& placement;  // must be open
  cluster::SharedRules& rules;
  cluster::ActorMover& mover;
  remote::Client& client;
  const dmap::MapService* map;  // null if the store is etcd
  Operations& operations;
  Executor bulk;
  Logger log;
  // See remote::Service::tells_for_former_actors.
  std::function<std::uint64_t()> tells_for_former_actors;
  // Gets the name of each new state of this node, such as "draining".
  std::function<void(std::string state)> on_state;
  // Called, if it is set, when the node should be stopped. Must not block.
  std::function<void()> on_leave;
};

}  // namespace goakt::operations
