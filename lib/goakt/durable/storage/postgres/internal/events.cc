#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<EventRows> ServerConnection::list_events(const EventRange& range) {
  GOAKT_TRY(const Table rows, execute("SELECT * FROM {schema}.list_events($1, $2, $3, $4, $5, $6)",
                                      text(range.id), bigint(range.after), row_limit(range.limit),
                                      boolean(!range.omits_bodies), row_limit(kMaxFetchedBytes)));
  EventRows found;
  for (int i = 0; i < rows.rows(); ++i) {
    const auto tag = static_cast<std::uint32_t>(rows.number(i, 6));
    if (rows.is_null(i, 1))
      found.before = {rows.number(i, 5), tag};
    else
      found.rows.push_back({rows.number(i, 0), rows.text(i, 1),
                            Value{rows.text(i, 2), std::string(rows.bytes(i, 3))}, rows.time(i, 4),
                            rows.number(i, 5), tag});
  }
  return found;
}

Result<std::int64_t> ServerConnection::delete_events(std::string_view id) {
  // With the lock on `meta`, polls leave the events alone instead of waiting for them.
  GOAKT_TRY(const Table row, execute(R"(
      WITH locked AS (SELECT {schema}.guard($1) AND $2 <> '' FROM {schema}.meta FOR UPDATE),
      forgotten AS (DELETE FROM {schema}.horizons WHERE (TABLE locked) AND id = $2),
      deleted AS (UPDATE {schema}.events SET id = '', type = '', body = ''
        WHERE (TABLE locked) AND id = $2 RETURNING n)
      SELECT count(*) FROM deleted)",
                                     text(id)));
  return row.number(0, 0);
}

}  // namespace goakt::storage::postgres
