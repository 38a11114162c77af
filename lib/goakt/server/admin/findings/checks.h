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

class FailureHistory;

// The state that one periodic health check passes to the next: the number of the round, and the
// previous findings. The next check uses this state to decide which ports of other members to
// probe.
//
// Each check probes only a few members, which take turns, so that the cost does not grow with the
// cluster. It also probes every port that was unreachable for the previous check or for the
// LinkMonitor, the component that detects broken links between members. While the LinkMonitor is
// active, it covers all ports, so a member whose turn it is has only its remoting port probed.
struct PeriodicCheck {
  std::size_t round = 0;
  Findings previous;
};

// Returns what is wrong according to this node, which must have joined a cluster. Probes the other
// members, the store and the other datacenters, and blocks for up to four seconds. The cost does
// not depend on the number of actors that run, unless a placement rule avoids this node, or
// actors have failed. `is_saturated` is the result of Saturation::observe().
Findings run_checks(const operations::LocalNode& node, const operations::Health& health,
                    node::Remoting& remoting, const std::optional<PeriodicCheck>& periodic,
                    bool is_saturated, FailureHistory& failures);

// Runs those of the checks that need no cluster.
Findings run_standalone_checks(const operations::LocalNode& node, const operations::Health& health,
                               FailureHistory& failures);

}  // namespace goakt::admin
