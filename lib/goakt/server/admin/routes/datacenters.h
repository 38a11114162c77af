#pragma once

#include "goakt/server/admin/rest.h"

namespace goakt::manage {
class LocalNode;
}

namespace goakt::observe {
class Exposition;
}

// What other routes say about datacenters. If these are not enabled, the functions add nothing.
namespace goakt::admin {

// Sets the member "dc" to the id of this node's datacenter.
void add_datacenter(Json& json, const manage::LocalNode& node);
void add_datacenter_metrics(observe::Exposition& out, const manage::LocalNode& node);

}  // namespace goakt::admin
