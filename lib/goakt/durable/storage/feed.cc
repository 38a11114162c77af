#include "goakt/durable/storage/feed.h"

#include "goakt/base/text.h"

#include <algorithm>
#include <limits>
#include <string_view>
#include <utility>

namespace goakt::storage {

namespace {

// While a read passes over events, it fetches ever more at once. These bound its work.
constexpr int kMaxEventFetches = 6;
constexpr std::size_t kMaxEventsPerFetch = 4'096;

tl::unexpected<Error> cannot_continue(std::string reason, std::int64_t nearest) {
  return unexpected(Error(ErrorCode::cursor_expired, std::move(reason))
                        .with_hint("to proceed anyway, continue after " + std::to_string(nearest)));
}

// Returns the position from which the stored events continue without a gap.
std::int64_t resumption(const EventQuery& query, const EventRows& found) {
  return found.rows.empty() ? found.before.position
                            : query.cursor_of(found.rows.front()).position - 1;
}

Status check_cursor(const EventQuery& query, const EventCursor& after, const EventRows& found) {
  const std::int64_t nearest = resumption(query, found);
  if (nearest == after.position && (!after.tag || after == found.before)) return {};
  const std::string log = query.id.empty() ? "the feed" : "the history of " + query.id;
  const std::string place = std::to_string(nearest);
  if (nearest > after.position)
    return cannot_continue("the events " + std::to_string(after.position + 1) + " to " + place +
                               " of " + log + " have expired or were deleted",
                           nearest);
  const std::string fault = nearest < after.position
                                ? log + " ends at event " + place
                                : "event " + place + " of " + log + " is not that of the cursor";
  return cannot_continue(fault + "; the store may have been restored", nearest);
}

Result<std::int64_t> start_of(Connection& database, const EventQuery& query) {
  if (query.after) return query.after->position;
  if (!query.last) return 0;
  GOAKT_TRY(const EventRows end,
            database.list_events({query.id, std::numeric_limits<std::int64_t>::max(), 0}));
  return end.before.position - std::clamp<std::int64_t>(*query.last, 0, end.before.position);
}

bool is_wanted(const EventQuery& query, const EventRow& row) {
  const std::string_view kind = std::string_view(row.id).substr(0, row.id.find('/'));
  const auto matches = [kind](const std::string& name) { return equal_ignoring_case(name, kind); };
  return !row.id.empty() && (query.kinds.empty() || std::ranges::any_of(query.kinds, matches));
}

}  // namespace

Result<EventPage> read_events(Connection& database, const EventQuery& query) {
  GOAKT_TRY(const std::int64_t start, start_of(database, query));
  EventPage page{.next = query.after.value_or(EventCursor{start}), .has_more = true};
  std::size_t page_bytes = 0;
  std::size_t size = std::min(query.limit, kMaxEventsPerFetch);
  for (int fetch = 0; fetch < kMaxEventFetches; ++fetch) {
    GOAKT_TRY(EventRows found,
              database.list_events({query.id, page.next.position, size, query.omits_bodies}));
    if (fetch == 0 && !query.after) {
      page.next.position = resumption(query, found);
    } else if (Status valid = check_cursor(query, page.next, found); !valid) {
      if (fetch == 0) return unexpected(std::move(valid).error());
      return page;  // The reader gets the events before the error.
    }
    if (page.next.position == found.before.position) page.next = found.before;

    std::size_t fetched_bytes = 0;
    for (EventRow& row : found.rows) {
      const EventCursor cursor = query.cursor_of(row);
      if (cursor.position != page.next.position + 1) return page;
      page.next = cursor;
      fetched_bytes += row.event.bytes.size();
      if (!is_wanted(query, row)) continue;
      page_bytes += row.event.bytes.size();
      page.events.push_back(std::move(row));
      if (page.events.size() == query.limit || page_bytes >= kMaxFetchedBytes) return page;
    }
    page.has_more = found.rows.size() == size || fetched_bytes >= kMaxFetchedBytes;
    if (!page.has_more) break;
    size = std::min(4 * size, kMaxEventsPerFetch);
  }
  return page;
}

}  // namespace goakt::storage
