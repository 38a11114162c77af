#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/event_cursor.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

// How all readers read events, from the feed or from the history of one actor.
namespace goakt::storage {

// A request for the next page of events, either from the feed or from the history of one grain. To
// continue reading, set `after` to the EventPage::next of the previous page.
struct EventQuery {
  std::string id = {};                  // of the actor whose history is read; empty for the feed
  std::vector<std::string> kinds = {};  // of the actors, in any case; empty for all
  // Without a cursor, the reader begins with the oldest stored event or, if `last` is set, so many
  // events before the end, whatever their kinds.
  std::optional<EventCursor> after = {};
  std::optional<std::int64_t> last = {};
  std::size_t limit = 100;    // of events; a page also ends when it has kMaxFetchedBytes
  bool omits_bodies = false;  // see EventRange

  EventCursor cursor_of(const EventRow& row) const {
    return {id.empty() ? row.position : row.number, row.tag};
  }

  friend auto operator<=>(const EventQuery&, const EventQuery&) = default;
};

struct EventPage {
  std::vector<EventRow> events = {};
  // Behind these events, and behind those that the query has passed over.
  EventCursor next = {};
  // If it is false, the reader has reached the end. A page without events can have more, because
  // the work of one read is bounded.
  bool has_more = false;
};

// Blocks. Skips only the events of other kinds, and those that Connection::delete_events has
// emptied. Errors: those of a Connection; cursor_expired if the next event is gone, or if the event
// of the cursor is not the one that the reader has seen. Its hint names a cursor that skips no
// stored event which the reader may lack.
GOAKT_INTERNAL_API Result<EventPage> read_events(Connection& database, const EventQuery& query);

// The queries that are worth passing to one call of read_event_pages().
inline constexpr std::size_t kMaxBatchedReads = 256;

// Each is a page, or the error cursor_expired.
using EventPages = std::vector<Result<EventPage>>;

// Like read_events(), for as many of the first queries as one response of the database holds, and
// at least for one. Errors: those of a Connection.
GOAKT_INTERNAL_API Result<EventPages> read_event_pages(Connection& database,
                                                       std::span<const EventQuery> queries);

}  // namespace goakt::storage
