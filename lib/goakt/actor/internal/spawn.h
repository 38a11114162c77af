#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/system.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string_view>
#include <vector>

// The creation of actors.
//
// Invariants:
// - The name is reserved, in a cluster also claimed, before pre_start runs.
// - A new actor has the flag kStarting, and the spawning thread owns its turn, until it can handle
//   messages.
namespace goakt::internal {

class System;

// The arguments with which the runtime creates an actor.
struct SpawnRequest {
  Cell* parent;
  std::string_view name;
  ActorSpec spec;
  SpawnOptions options;
  std::uint32_t flags = 0;  // kSystemActor, kInternal, kSystemPool, kGrain, kFromOutside
};

// Creates an actor and runs its pre_start on the calling thread. Returns the actor that already has
// the name, unless the options require a new one. Errors: those of ActorSystem::spawn.
Result<Pid> spawn_actor(System& system, SpawnRequest request);
// Creates several actors, whose names must differ, and claims their names in the cluster at the
// same time. Returns the results in the order of the requests.
std::vector<Result<Pid>> spawn_actors(System& system, std::vector<SpawnRequest> requests,
                                      Starts starts);

// As ReceiveContext::spawn, with SpawnRequest::flags.
Result<Pid> spawn_child(const Pid& parent, std::string_view name, ActorSpec spec,
                        SpawnOptions options, std::uint32_t flags);

// Creates an actor without an object, whose name must be free. It starts in its first turn
// (begin_activation), and is kStarting until the caller, which owns its turn, makes it kRunning.
// Error: system_shutting_down.
Result<Pid> create_unstarted(System& system, SpawnRequest request);

// Returns the actor whose first start the calling thread is running, unless that start waits and
// the thread runs the turn of another actor meanwhile. Async-signal-safe.
const Cell* starting_actor() noexcept;

}  // namespace goakt::internal
