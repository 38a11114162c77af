#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

// Which events a poll may remove: those that are older than EngineOptions::event_retention and that
// every projection has passed, and all that are older than EngineOptions::event_max_age.
//
// A projection counts for as long as its position is stored, also if no running node has its kind.
//
// A history is abandoned if its actor has no row, and its last event has been gone for as long
// again as events are kept. Polls that remove events also forget abandoned histories, so that the
// horizons of actors that no longer exist do not accumulate.
namespace goakt::storage {

// Returns the last position of the feed that all projections have passed, or the maximum if there
// are none. `positions` is the result of MessageQuery::only_positions.
GOAKT_INTERNAL_API std::int64_t passed_by_all(std::span<const MessageRow> positions,
                                              const Poll& poll);

// Returns how long a history without events is remembered at least.
inline Duration horizon_time(const EngineOptions& options) {
  const auto [shorter, longer] = std::minmax(options.event_retention, options.event_max_age);
  return shorter > Duration::zero() ? shorter : longer;
}

// Returns the ids in `registered` and those of the projections with a stored position, sorted.
GOAKT_INTERNAL_API Result<std::vector<std::string>> all_projections(
    Connection& database, std::vector<std::string> registered);

// Returns those of all_projections() that have not passed an event which is older than `retention`.
Result<std::vector<std::string>> projections_behind(Connection& database,
                                                    std::vector<std::string> registered,
                                                    Duration retention, WallTime now);

}  // namespace goakt::storage
