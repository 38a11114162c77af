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

// Returns the position from which the stored events continue without a gap.
std::int64_t resumption(const EventQuery& query, const EventRows& found) {
  return found.rows.empty() ? found.before.position
                            : query.cursor_of(found.rows.front()).position - 1;
}

bool continues_at(const EventQuery& query, const EventCursor& after, const EventRows& found) {
  // A history can begin with any number.
  if (!query.id.empty() && after == EventCursor() && found.before == after) return true;
  return resumption(query, found) == after.position && (!after.tag || after == found.before);
}

// Returns the error for a cursor at which the events do not continue.
tl::unexpected<Error> refuse_cursor(Connection& database, const EventQuery& query,
                                    const EventRows& found) {
  const std::string log = query.id.empty() ? "the feed" : "the history of " + query.id;
  const auto refusal = [](std::string reason, std::string hint) {
    return unexpected(
        Error(ErrorCode::cursor_expired, std::move(reason)).with_hint(std::move(hint)));
  };
  if (const std::int64_t nearest = resumption(query, found); nearest > query.after->position) {
    const EventCursor next = nearest == found.before.position ? found.before : EventCursor{nearest};
    return refusal("the next events of " + log + " have expired or were deleted",
                   "to proceed without them, continue after " + next.text());
  }
  // A store does not know up to which event it was restored, so any of its events may be new.
  Result<EventRows> oldest = database.list_events({query.id, 0, 0});
  if (!oldest) return unexpected(std::move(oldest).error());
  return refusal(log + " does not have the event of the cursor; the store may have been restored" +
                     (query.id.empty() ? "" : ", or the history deleted"),
                 "to skip nothing, ignore the events whose ids you know, and continue after " +
                     oldest->before.text());
}

// Returns the range that each query fetches first.
Result<std::vector<EventRange>> first_ranges(Connection& database,
                                             std::span<const EventQuery> queries) {
  const auto counts_back = [](const EventQuery& query) { return !query.after && query.last; };
  std::vector<EventRange> ends;
  for (const EventQuery& query : queries)
    if (counts_back(query)) ends.push_back({query.id, std::numeric_limits<std::int64_t>::max(), 0});
  // These ranges have no rows, so the response covers all of them.
  std::vector<EventRows> found;
  if (!ends.empty()) {
    GOAKT_TRY(found, database.list_event_ranges(ends));
  }
  std::vector<EventRange> ranges;
  std::size_t next_end = 0;
  for (const EventQuery& query : queries) {
    std::int64_t start = query.after ? query.after->position : 0;
    if (counts_back(query)) {
      const std::int64_t end = found.at(next_end++).before.position;
      start = end - std::clamp<std::int64_t>(*query.last, 0, end);
    }
    ranges.push_back(
        {query.id, start, std::min(query.limit, kMaxEventsPerFetch), query.omits_bodies});
  }
  return ranges;
}

bool is_wanted(const EventQuery& query, const EventRow& row) {
  const std::string_view kind = std::string_view(row.id).substr(0, row.id.find('/'));
  const auto matches = [kind](const std::string& name) { return equal_ignoring_case(name, kind); };
  return !row.id.empty() && (query.kinds.empty() || std::ranges::any_of(query.kinds, matches));
}

// Makes a page of the events that were found in the first range, and of further ones if it needs
// them.
Result<EventPage> fill_page(Connection& database, const EventQuery& query, EventRange range,
                            EventRows found) {
  if (query.after && !continues_at(query, *query.after, found))
    return refuse_cursor(database, query, found);
  EventPage page{.next = {resumption(query, found)}, .has_more = true};
  std::size_t page_bytes = 0;
  for (int fetches = 1;; ++fetches) {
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
    page.has_more = found.rows.size() == range.limit || fetched_bytes >= kMaxFetchedBytes;
    if (!page.has_more || fetches == kMaxEventFetches) return page;

    range.after = page.next.position;
    range.limit = std::min(4 * range.limit, kMaxEventsPerFetch);
    GOAKT_TRY(found, database.list_events(range));
    // The reader gets the events before the error.
    if (!continues_at(query, page.next, found)) return page;
  }
}

}  // namespace

Result<EventPage> read_events(Connection& database, const EventQuery& query) {
  GOAKT_TRY(EventPages pages, read_event_pages(database, {&query, 1}));
  return std::move(pages.front());
}

Result<EventPages> read_event_pages(Connection& database, std::span<const EventQuery> queries) {
  // A page of the feed can take several fetches, so it is read alone.
  std::size_t histories = 0;
  while (histories < queries.size() && !queries[histories].id.empty()) ++histories;
  GOAKT_TRY(auto ranges,
            first_ranges(database, queries.first(std::max<std::size_t>(histories, 1))));
  GOAKT_TRY(auto found, database.list_event_ranges(ranges));
  EventPages pages;
  for (std::size_t i = 0; i < found.size(); ++i) {
    Result<EventPage> page =
        fill_page(database, queries[i], std::move(ranges[i]), std::move(found[i]));
    if (!page && !page.error().is(ErrorCode::cursor_expired))
      return unexpected(std::move(page).error());
    pages.push_back(std::move(page));
  }
  return pages;
}

}  // namespace goakt::storage
