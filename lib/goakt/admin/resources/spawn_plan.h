#pragma once

#include "goakt/admin/rest.h"
#include "goakt/node/node.h"

namespace goakt::admin {

// Checks a request to spawn an actor on this node or on any other goaktd of the cluster. The
// response to the spawn describes the actor. Errors: those of Node::try_spawn.
Prepared plan_spawn(const Request& request, manage::SpawnRequest spawn, node::Node& node);

}  // namespace goakt::admin
