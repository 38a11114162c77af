#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/metrics/work_report.h"

#include <cstddef>
#include <vector>

namespace goakt::cluster {
class PlacementService;
struct Host;
struct Member;
}  // namespace goakt::cluster

namespace goakt::admin {

// The document Work names at most this many actors and grains.
inline constexpr std::size_t kShownBusiest = 10;

// Rounds to two decimals. Further digits of a sampled figure are noise.
double rounded_work(double figure);

// The document Work, with the load and the utilization only.
Json work_json(const NodeWork& work);
// The same with all members.
Json work_json(const WorkReport& report);

// Returns false if the status of the member has no current figures: it runs GoAkt (Go), has not
// reported yet, or is not alive. Its zeros must not be taken for an idle node.
bool has_known_work(const cluster::Member& member);

// Returns the result of PlacementService::query_work(). Blocks for up to two seconds.
std::vector<cluster::Host> ask_for_work(const cluster::PlacementService& placement);

// Returns the document Outcomes.
Json outcome_counts_json(const OutcomeCounts& counts);

}  // namespace goakt::admin
