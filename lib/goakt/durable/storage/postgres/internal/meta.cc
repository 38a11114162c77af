#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<Uuid> ServerConnection::store_id() {
  GOAKT_CHECK(execute("SELECT {schema}.guard($1)"));
  return store_->id();
}

Result<std::string> ServerConnection::owner() {
  GOAKT_TRY(const Table row, execute("SELECT system FROM {schema}.meta WHERE {schema}.guard($1)"));
  GOAKT_CHECK(check_rows(row, 1));
  return row.text(0, 0);
}

Status ServerConnection::reassign(std::string_view system) {
  GOAKT_CHECK(
      execute("UPDATE {schema}.meta SET system = $2 WHERE {schema}.guard($1)", text(system)));
  return {};
}

}  // namespace goakt::storage::postgres
