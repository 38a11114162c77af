#pragma once

#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

// Descendant::options: what it takes to spawn a child again after a move. It is an encoded
// internalpb.Actor, so a child keeps the same options as a top-level actor.
namespace goakt::remote {

// See ServiceOptions::make_actor.
using MakeActor =
    std::function<Result<internal::ActorSpec>(std::string_view kind, SpawnOptions& defaults)>;

// Error: that of a dependency that cannot be marshalled.
GOAKT_INTERNAL_API Result<std::string> encode_child_options(const SpawnOptions& options);

// Also reads ActorRecord::options. `kind` has the options of the actor's kind. Errors:
// invalid_argument, and those of a dependency.
GOAKT_INTERNAL_API Result<SpawnOptions> decode_options(ActorSystem& system,
                                                       const std::string& bytes,
                                                       const SpawnOptions& kind);

// Returns the function that creates children from the kinds of `make_actor`, which may be empty.
GOAKT_INTERNAL_API MakeChild child_maker(ActorSystem& system, MakeActor make_actor);

class Client;

// Returns the services of a node that reaches others through `client`, for as long as that exists.
GOAKT_INTERNAL_API MoveServices move_services(const std::shared_ptr<Client>& client);

}  // namespace goakt::remote
