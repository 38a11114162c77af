#pragma once

#include "goakt/server/admin/findings/finding.h"

#include <cstddef>
#include <optional>

namespace goakt::operations {
class Health;
class LocalNode;
}  // namespace goakt::operations

namespace goakt::node {
class Remoting;
}

namespace goakt::admin {

// A periodic check opens new connections only to a few members in turn, and to the ports that were
// closed at the last check. So their number does not grow with the cluster.
struct PeriodicCheck {
  std::size_t round = 0;
  Findings previous;
};

// Returns what is wrong according to this node, which must have joined a cluster. Probes the other
// members, the store and the other datacenters, and blocks for up to four seconds. The cost does
// not depend on the number of actors that run, unless a placement rule avoids this node.
Findings run_checks(const operations::LocalNode& node, const operations::Health& health,
                    node::Remoting& remoting, const std::optional<PeriodicCheck>& periodic);

// Runs those of the checks that need no cluster.
Findings run_standalone_checks(const operations::LocalNode& node, const operations::Health& health);

}  // namespace goakt::admin
