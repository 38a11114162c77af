#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/member.h"

#include <string>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// Returns the setting cluster.app-version of the member, or else the id of its build. Empty if it
// has reported neither.
std::string version_of_application(const cluster::Member& member);

// Asks the members, which must be goaktd nodes, at the same time. Blocks. Returns the responses in
// the same order.
std::vector<Result<Outcomes>> ask_for_outcomes(const std::vector<cluster::Member>& members,
                                               const operations::LocalNode& node, Duration timeout);

}  // namespace goakt::admin
