#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/config/settings.h"

#include <cstdint>
#include <functional>
#include <string>

namespace goakt {
class ActorSystem;
class Kinds;
}  // namespace goakt

namespace goakt::cluster {
class ActorMover;
class CurrentView;
class PlacementService;
class CurrentRules;
}  // namespace goakt::cluster

namespace goakt::dmap {
class MapService;
}

namespace goakt::records {
class Records;
}

namespace goakt::remote {
class Client;
}

namespace goakt::operations {

class Operations;

// The components that are needed to run a drain or a rebalance, both in goaktd and in a
// TestCluster. The components must outlive those operations.
struct Dependencies {
  ActorSystem& system;
  const Kinds& kinds;
  std::function<config::Settings()> settings;  // returns the current ones
  const cluster::CurrentView& view;
  WallTime birthdate;
  cluster::PlacementService& placement;  // must be open
  records::Records& records;
  cluster::CurrentRules& rules;
  cluster::ActorMover& mover;
  remote::Client& client;
  const dmap::MapService* map = nullptr;  // null if the store is etcd
  Operations& operations;
  Clock& clock;
  // Runs the coroutines. A plan may concern all actors, so other work should not share it.
  Executor executor;
  // Set on virtual time: runs the executor until the condition holds, or returns false.
  std::function<bool(const std::function<bool()>&)> run_until = {};
  Logger log;
  // See remote::Service::tells_for_former_actors.
  std::function<std::uint64_t()> tells_for_former_actors;
  // Gets the name of each new state of this node, such as "draining".
  std::function<void(std::string state)> on_state = [](const std::string&) {};
  // Called, if it is set, when the node should be stopped. Must not block.
  std::function<void()> on_leave = {};
};

}  // namespace goakt::operations
