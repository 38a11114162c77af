#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <cstdint>
#include <string>

// Removes the empty rows that activations have left behind.
//
// A load creates the row of its grain, and a grain without a state removes it when it deactivates.
// After a crash the row remains. The database cannot tell it from the row of an active grain, whose
// calls would fail without it, so the registry is asked. A grain that is activated after that
// answer replaces the row's token, and the removal is then refused.
namespace goakt {
class ActorSystem;
}

namespace goakt::internal {

// How often a node prunes by itself, and how old the rows must be that it then considers.
inline constexpr auto kPruneInterval = std::chrono::minutes(10);

// The result of prune_page(), which examines one page of database rows and removes the empty rows
// that inactive grains have left behind. It says how many rows were removed, how many were kept,
// and where the next page begins.
struct PrunedPage {
  std::int64_t removed = 0;
  std::int64_t kept = 0;
  std::string last_id = {};  // The next page begins after it. It is empty at the end.
};

// Prunes the first rows whose ids are greater than `after`. Calls `done` on any thread, but not
// after the system has stopped. Requires a system with a database. Errors: those of a Connection.
GOAKT_INTERNAL_API void prune_page(ActorSystem& system, std::string after, Duration min_age,
                                   Callback<PrunedPage> done);

// Prunes all pages, and removes the expired failures, after each kPruneInterval until the system
// stops.
void prune_regularly(ActorSystem& system);

}  // namespace goakt::internal
