#include "goakt/durable/storage/sqlite/internal/events.h"

#include <cstddef>
#include <optional>

namespace goakt::storage::sqlite {

namespace {

std::optional<EventCursor> first_cursor(Database::Rows&& row) {
  if (!row.next()) return {};
  return EventCursor{row.number(0), static_cast<std::uint32_t>(row.number(1))};
}

}  // namespace

void Events::add(std::string_view id, const Effect& effect, std::int64_t now) {
  db_.run(
      "INSERT INTO events (id, at, type, body, tag, number) VALUES (?1, ?2, ?3, ?4, ?5, "
      "1 + coalesce((SELECT max(number) FROM events WHERE id = ?1), "
      "(SELECT number FROM horizons WHERE id = ?1), 0))",
      id, now, effect.key, Blob{effect.body}, effect.number);
}

EventCursor Events::cursor_before(const EventRange& range) {
  const auto stored = first_cursor(
      range.id.empty() ? db_.query("SELECT position, tag FROM events WHERE position <= ? "
                                   "ORDER BY position DESC LIMIT 1",
                                   range.after)
                       : db_.query("SELECT number, tag FROM events WHERE id = ? AND number <= ? "
                                   "ORDER BY number DESC LIMIT 1",
                                   range.id, range.after));
  if (stored) return *stored;
  return first_cursor(db_.query("SELECT number, tag FROM horizons WHERE id = ?", range.id))
      .value_or(EventCursor());
}

EventRows Events::list(const EventRange& range) {
  EventRows found{cursor_before(range)};
  const std::int64_t limit = row_limit(range.limit), omits = range.omits_bodies;
  auto row = range.id.empty()
                 ? db_.query(
                       "SELECT position, id, type, iif(?, NULL, body), at, number, tag FROM events "
                       "WHERE position > ? ORDER BY position LIMIT ?",
                       omits, range.after, limit)
                 : db_.query(
                       "SELECT position, id, type, iif(?, NULL, body), at, number, tag FROM events "
                       "WHERE id = ? AND number > ? ORDER BY number LIMIT ?",
                       omits, range.id, range.after, limit);
  for (std::size_t bytes = 0; bytes < kMaxFetchedBytes && row.next();
       bytes += found.rows.back().event.bytes.size())
    found.rows.push_back({row.number(0), row.bytes(1), Value{row.bytes(2), row.bytes(3)},
                          WallTime(Duration(row.number(4))), row.number(5),
                          static_cast<std::uint32_t>(row.number(6))});
  return found;
}

std::int64_t Events::last_before(std::int64_t time, std::int64_t limit) {
  std::int64_t last = 0;
  auto row = db_.query("SELECT position, at FROM events ORDER BY position LIMIT ?", limit);
  while (row.next() && row.number(1) < time) last = row.number(0);
  return last;
}

std::int64_t Events::last_up_to(std::int64_t position) {
  return db_.number("SELECT max(position) FROM events WHERE position <= ?", position);
}

void Events::expire(std::int64_t position) {
  // Beside max(), `tag` is that of the same row. The index of the histories would spare the
  // grouping, at the price of reading all events.
  db_.run(
      "INSERT OR REPLACE INTO horizons SELECT '', position, tag FROM events WHERE position = ?1 "
      "UNION ALL SELECT id, max(number), tag FROM events NOT INDEXED "
      "WHERE position <= ?1 AND id <> '' GROUP BY id",
      position);
  db_.run("DELETE FROM events WHERE position <= ?", position);
}

std::int64_t Events::remove_history(std::string_view id) {
  if (id.empty()) return 0;
  db_.run("DELETE FROM horizons WHERE id = ?", id);
  return db_.run("UPDATE events SET id = '', type = '', body = x'' WHERE id = ?", id);
}

void Events::prune() {
  db_.run(
      "DELETE FROM horizons WHERE id <> '' "
      "AND NOT EXISTS (SELECT 1 FROM events WHERE id = horizons.id) "
      "AND NOT EXISTS (SELECT 1 FROM actors WHERE id = horizons.id AND type <> '')");
}

}  // namespace goakt::storage::sqlite
