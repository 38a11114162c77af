#pragma once

#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

// Reads the members of a spawn request that describe the actor, but not those that choose its node.
// Errors are added to `fields`. The setting `actors` uses the same members.
operations::SpawnRequest read_actor(Fields& fields, const Kinds& kinds);

// "rr", "random", "local", "least-load" or "hash".
std::string_view placement_word(Placement placement);

// Reads the body of a spawn request, for this node or for the request's target node. Errors:
// not_clustered, or feature_disabled in a cluster, for singletons and datacenters.
tl::expected<operations::SpawnRequest, ProblemDetails> read_spawn(
    const Request& request, const operations::LocalNode& node);

}  // namespace goakt::admin
