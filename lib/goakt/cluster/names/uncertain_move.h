#pragma once

#include "goakt/base/address.h"
#include "goakt/base/export.h"
#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/names/registry.h"

#include <functional>
#include <memory>
#include <optional>

namespace goakt::cluster {

// A move whose target has refused the actor or has not responded. The request may still arrive
// there, so only the store can tell where the actor continues.
struct UncertainMove {
  std::shared_ptr<const ActorLocator::Environment> environment;
  MovingName name;
  // Gets the new address of the actor, or nothing if the name belongs to this node again.
  std::function<void(std::optional<Address>)> done;
};

// Takes the name back, which also invalidates the request, or finds the actor on another node.
// Tries until one of the two succeeds; `done` is not called if the registry stops before. Does not
// block.
GOAKT_API void settle(UncertainMove move);

}  // namespace goakt::cluster
