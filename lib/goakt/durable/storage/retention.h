#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

// Which events a poll may remove: those that are older than EngineOptions::event_retention and that
// every projection has passed, and all that are older than EngineOptions::event_max_age.
//
// A projection counts for as long as its position is stored, also if no running node has its kind.
namespace goakt::storage {

// Returns the last position of the feed that all projections have passed, or the maximum if there
// are none. `positions` is the result of MessageQuery::only_positions.
GOAKT_INTERNAL_API std::int64_t passed_by_all(std::span<const MessageRow> positions,
                                              const Poll& poll);

// Returns the ids in `registered` and those of the projections with a stored position, sorted.
GOAKT_INTERNAL_API Result<std::vector<std::string>> all_projections(
    Connection& database, std::vector<std::string> registered);

// Returns those of all_projections() that have not passed an event which is older than `retention`.
Result<std::vector<std::string>> projections_behind(Connection& database,
                                                    std::vector<std::string> registered,
                                                    Duration retention, WallTime now);

}  // namespace goakt::storage
