#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<EventRows> ServerConnection::list_events(const EventRange& range) {
  GOAKT_TRY(std::vector<EventRows> found, list_event_ranges({&range, 1}));
  return std::move(found.front());
}

Result<std::vector<EventRows>> ServerConnection::list_event_ranges(
    std::span<const EventRange> ranges) {
  enum Column : std::uint8_t { place, id, type, body, at, number, tag };

  Array wanted(Type::inferred);
  for (const EventRange& range : ranges)
    wanted.add(Record()
                   .add(text(range.id))
                   .add(bigint(range.after))
                   .add(row_limit(range.limit))
                   .add(boolean(range.omits_bodies))
                   .finish());
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.list_events($1, $2, $3, $4)",
                                           std::move(wanted).finish(), row_limit(kMaxBatchedEvents),
                                           row_limit(kMaxFetchedBytes)));
  if (rows.rows() == 0 || !rows.is_null(0, id)) return wrong_number_of_rows();
  std::vector<EventRows> found;
  for (int i = 0; i < rows.rows(); ++i) {
    EventCursor cursor{rows.number(i, place)};
    if (!rows.is_null(i, tag)) cursor.tag = static_cast<std::uint32_t>(rows.number(i, tag));
    if (rows.is_null(i, id))
      found.push_back({cursor});
    else
      found.back().rows.push_back({cursor.position, rows.text(i, id),
                                   Value{rows.text(i, type), std::string(rows.bytes(i, body))},
                                   rows.time(i, at), rows.number(i, number),
                                   cursor.tag.value_or(0)});
  }
  if (found.size() > ranges.size()) return wrong_number_of_rows();
  return found;
}

Result<std::int64_t> ServerConnection::delete_events(std::string_view id) {
  GOAKT_TRY(const Table row, execute("SELECT * FROM {schema}.delete_events($1, $2, $3)", text(id),
                                     bigint(kMaxDeletedEvents)));
  GOAKT_CHECK(check_rows(row, 1));
  return row.number(0, 0);
}

}  // namespace goakt::storage::postgres
