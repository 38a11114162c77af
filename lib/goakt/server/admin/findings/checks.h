#pragma once

#include "goakt/server/admin/findings/finding.h"

namespace goakt::operations {
class Health;
class LocalNode;
}  // namespace goakt::operations

namespace goakt::node {
class Remoting;
}

namespace goakt::admin {

// Returns what is wrong according to this node, which must have joined a cluster. Probes the other
// members, the store and the other datacenters, and blocks for up to four seconds. The cost does
// not depend on the number of actors that run, unless a placement rule avoids this node.
Findings run_checks(const operations::LocalNode& node, const operations::Health& health,
                    node::Remoting& remoting);

// Runs those of the checks that need no cluster.
Findings run_standalone_checks(const operations::LocalNode& node, const operations::Health& health);

}  // namespace goakt::admin
