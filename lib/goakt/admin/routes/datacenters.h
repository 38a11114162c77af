#pragma once

#include "goakt/admin/rest.h"

namespace goakt::node {
class Node;
}

namespace goakt::observe {
class Exposition;
}

// What other routes say about datacenters. If these are not enabled, the functions add nothing.
namespace goakt::admin {

// Sets the member "dc" to the id of this node's datacenter.
void add_datacenter(Json& json, const node::Node& node);
void add_datacenter_metrics(observe::Exposition& out, const node::Node& node);
// The problem of a request that needs datacenters, on a node without them.
ProblemDetails datacenters_disabled(const node::Node& node);

}  // namespace goakt::admin
