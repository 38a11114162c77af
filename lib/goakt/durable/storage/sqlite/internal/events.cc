#include "goakt/durable/storage/sqlite/internal/events.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace goakt::storage::sqlite {

namespace {

std::optional<EventCursor> first_cursor(Database::Rows&& row) {
  if (!row.next()) return {};
  return EventCursor{row.number(0), static_cast<std::uint32_t>(row.number(1))};
}

}  // namespace

void Events::add(std::string_view id, const Effect& effect, std::int64_t now) {
  db_.run("events.append_event", id, now, effect.key, Blob{effect.body}, effect.number);
}

EventCursor Events::cursor_before(const EventRange& range) {
  const auto stored =
      first_cursor(range.id.empty() ? db_.query("events.feed_cursor", range.after)
                                    : db_.query("events.history_cursor", range.id, range.after));
  if (stored) return *stored;
  return first_cursor(db_.query("events.horizon_of", range.id)).value_or(EventCursor());
}

EventRows Events::list(const EventRange& range) {
  EventRows found{cursor_before(range)};
  const std::int64_t limit = row_limit(range.limit), omits = range.omits_bodies;
  auto row = range.id.empty()
                 ? db_.query("events.read_feed", omits, range.after, limit)
                 : db_.query("events.read_history", omits, range.id, range.after, limit);
  for (std::size_t bytes = 0; bytes < kMaxFetchedBytes && row.next();
       bytes += found.rows.back().event.bytes.size())
    found.rows.push_back({row.number(0), row.bytes(1), Value{row.bytes(2), row.bytes(3)},
                          WallTime(Duration(row.number(4))), row.number(5),
                          static_cast<std::uint32_t>(row.number(6))});
  return found;
}

std::int64_t Events::last_before(std::int64_t time, std::int64_t limit) {
  std::int64_t last = 0;
  auto row = db_.query("events.oldest_events", limit);
  while (row.next() && row.number(1) < time) last = row.number(0);
  return last;
}

std::int64_t Events::last_up_to(std::int64_t position) {
  return db_.number("events.feed_cursor", position);
}

void Events::expire(std::int64_t position, std::int64_t now, Duration horizon_time) {
  const std::int64_t moved = db_.run("events.move_horizons_past", now, position);
  db_.run("events.expire_events", position);
  // The sweep is faster than the table can grow.
  sweep_horizons(2 * moved + 8, now - horizon_time.count());
}

void Events::sweep_horizons(std::int64_t limit, std::int64_t moved_before) {
  std::vector<std::string> abandoned;
  std::string last;
  std::int64_t examined = 0;
  for (auto row = db_.query("events.next_horizons", moved_before, limit); row.next(); ++examined) {
    last = row.bytes(0);
    if (row.number(1) != 0) abandoned.push_back(last);
  }
  for (const std::string& id : abandoned) forget_history(id);
  if (examined < limit) last.clear();
  db_.run("events.continue_sweep_after", last);
}

std::int64_t Events::delete_oldest(std::string_view id, std::int64_t now) {
  if (id.empty()) return 0;
  db_.run("events.advance_horizon", now, id, kMaxDeletedEvents);
  const std::int64_t deleted = db_.run("events.empty_events_to_horizon", id);
  if (deleted < kMaxDeletedEvents) forget_history(id);
  return deleted;
}

void Events::forget_history(std::string_view id) {
  db_.run("events.raise_forgotten_number", db_.number("events.remove_horizon", id));
}

}  // namespace goakt::storage::sqlite
