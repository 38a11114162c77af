#pragma once

#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

// Checks a request to spawn an actor on this node or on any other goaktd of the cluster. The
// response to the spawn describes the actor. Errors: those of Spawner::try_spawn.
Prepared plan_spawn(const Request& request, operations::SpawnRequest spawn,
                    const operations::LocalNode& node, const operations::Spawner& spawner);

}  // namespace goakt::admin
