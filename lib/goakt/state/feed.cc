#include "goakt/state/feed.h"

#include <utility>

namespace goakt::state {

Result<FeedPage> continue_feed(Connection& database, std::optional<std::int64_t> after,
                               std::size_t limit) {
  GOAKT_TRY(auto events, database.list_events(after.value_or(0), limit));
  if (after && !events.empty() && events.front().position - 1 > *after) {
    // The oldest events expire first.
    GOAKT_TRY(const auto oldest, database.list_events(0, 1));
    if (oldest.empty() || oldest.front().position > *after)
      return FeedPage{.nearest = events.front().position - 1};
  }
  return FeedPage{std::move(events)};
}

Result<FeedPage> read_feed(Connection& database, std::optional<std::int64_t> after,
                           std::size_t limit) {
  GOAKT_TRY(FeedPage page, continue_feed(database, after, limit));
  if (!after || page.nearest || !page.events.empty()) return page;
  GOAKT_TRY(const std::int64_t last, database.last_event());
  if (last == *after) return page;
  // Read afterwards, so that an event which was just recorded does not count as expired.
  GOAKT_TRY(const auto oldest, database.list_events(0, 1));
  if (last < *after || oldest.empty()) page.nearest = last;
  return page;
}

}  // namespace goakt::state
