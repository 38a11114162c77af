#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/stream/stream.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

// An event that a durable grain has recorded.
struct StoredEvent {
  std::string id;           // the same in the feed, in the history and in EventInfo
  std::string cursor;       // opaque; pass it as EventOptions::after to resume after this event
  GrainId grain;            // that has recorded it
  std::int64_t number = 0;  // increases within that grain, also across an erasure
  WallTime time{};          // of its commit, by the clock of the database
  Message message;          // an UnknownMessage if this node does not have its type
};

// The options that select where a stream of the events of durable grains begins and ends. By
// default, the stream begins with the oldest stored event.
struct EventOptions {
  // Begins after the event with this cursor, unless it is empty.
  std::string after = {};
  // Without a cursor, begins this many events before the end, counting those of all kinds.
  std::optional<std::int64_t> last = {};
  // Waits for new events, and for a database that is unavailable. Otherwise the stream ends after
  // the newest event.
  bool follows = true;
};

namespace internal {

// Reads the history of the stored id KIND/NAME, or the feed if the id is empty.
GOAKT_API Stream<StoredEvent> stored_events(std::string id, std::vector<std::string> kinds,
                                            EventOptions options);

}  // namespace internal

}  // namespace goakt

namespace goakt::stream {

// Yields the committed events of all durable grains, or of those of the given kinds, in the order
// of the feed. It skips none. Errors: cursor_expired if the next event has expired, or if the
// database does not have the event of the cursor; invalid_message for an event that cannot be
// parsed; state_unavailable; invalid_argument if the cursor is malformed or the system has no
// database.
inline Stream<StoredEvent> feed(EventOptions options = {}, std::vector<std::string> kinds = {}) {
  return internal::stored_events({}, std::move(kinds), std::move(options));
}

// As feed(), for the history of the grain of class A with that name. It reads no other events, and
// does not activate the grain. Its cursors are not those of the feed.
template <class A>
Stream<StoredEvent> history(std::string_view name, EventOptions options = {}) {
  return internal::stored_events(std::string(A::kind).append("/").append(name), {},
                                 std::move(options));
}

}  // namespace goakt::stream
