#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/state/engine.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace goakt::state {

// A part of the feed of events.
struct FeedPage {
  std::vector<EventRow> events = {};
  // Set, in place of events, if a reader cannot continue after its position: the nearest position
  // after which it can. That is a later one if events have expired, and an earlier one if the feed
  // has not reached the position, as after a restore.
  std::optional<std::int64_t> nearest = {};
};

// Returns the first events after a position, or the oldest ones if none is given. Events that were
// deleted behind an older one are skipped; others cannot be told from expired events.
GOAKT_API Result<FeedPage> read_feed(Connection& database, std::optional<std::int64_t> after,
                                     std::size_t limit);
// The same for a reader that polls after read_feed() has accepted a position. It saves a query,
// and so notices expired events only when there is a later one.
GOAKT_API Result<FeedPage> continue_feed(Connection& database, std::optional<std::int64_t> after,
                                         std::size_t limit);

}  // namespace goakt::state
