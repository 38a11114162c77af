#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<Uuid> ServerConnection::store_id() {
  GOAKT_CHECK(execute("SELECT {schema}.guard($1)"));
  return store_->id();
}

Result<std::string> ServerConnection::owner() {
  GOAKT_TRY(const Table row, execute_read("SELECT {schema}.store_owner($1)"));
  GOAKT_CHECK(check_rows(row, 1));
  return row.text(0, 0);
}

Status ServerConnection::reassign(std::string_view system) {
  GOAKT_CHECK(execute("SELECT {schema}.reassign_store($1, $2)", text(system)));
  return {};
}

}  // namespace goakt::storage::postgres
