#pragma once

#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/sqlite/internal/database.h"

#include <cstdint>
#include <string_view>

namespace goakt::storage::sqlite {

// Reads and writes the events of durable grains within one SQLite transaction. It uses the table
// `events`, and the table `horizons`, which records up to where events have expired. Times are in
// nanoseconds since 1970, as they are stored.
class Events {
 public:
  explicit Events(Database& db) : db_(db) {}

  void add(std::string_view id, const Effect& effect, std::int64_t now);
  EventRows list(const EventRange& range);

  // Returns the position up to which all events are older than `time`, but at most that of the
  // first `limit`. Returns 0 if there are none.
  std::int64_t last_before(std::int64_t time, std::int64_t limit);
  // Returns the position of the last stored event that is not behind that one, or 0.
  std::int64_t last_up_to(std::int64_t position);
  // Removes the events up to that of this position, and forgets some abandoned histories.
  void expire(std::int64_t position, std::int64_t now, Duration horizon_time);

  // See Connection::delete_events.
  std::int64_t delete_oldest(std::string_view id, std::int64_t now);

 private:
  EventCursor cursor_before(const EventRange& range);
  void sweep_horizons(std::int64_t limit, std::int64_t moved_before);
  void forget_history(std::string_view id);

  Database& db_;
};

}  // namespace goakt::storage::sqlite
