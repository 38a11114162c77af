#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<std::vector<Found>> ServerConnection::look_up(std::span<const Lookup* const> lookups) {
  Array ids(Type::text), keys(Type::text);
  for (const Lookup* request : lookups) {
    ids.add(text(request->id));
    keys.add(text(request->key));
  }
  GOAKT_TRY(const Table rows,
            execute_read("SELECT * FROM {schema}.look_up($1, $2, $3, $4)", std::move(ids).finish(),
                         std::move(keys).finish(), row_limit(kMaxFetchedBytes)));
  if (std::cmp_greater(rows.rows(), lookups.size())) return wrong_number_of_rows();
  std::vector<Found> results;
  for (int i = 0; i < rows.rows(); ++i)
    results.push_back(rows.is_null(i, 0) ? std::nullopt : Found(rows.bytes(i, 0)));
  return results;
}

}  // namespace goakt::storage::postgres
