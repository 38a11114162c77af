#pragma once

#include "goakt/admin/findings/finding.h"

namespace goakt::node {
class Node;
}

namespace goakt::admin {

// Returns what is wrong according to this node, which must have joined a cluster. Probes the other
// members, the store and the other datacenters, and blocks for up to four seconds. The cost does
// not depend on the number of actors that run.
Findings run_checks(node::Node& node);

}  // namespace goakt::admin
