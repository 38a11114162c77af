#include "goakt/durable/storage/postgres/internal/connection.h"

#include <utility>

namespace goakt::storage::postgres {

Result<Uuid> ServerConnection::store_id() {
  GOAKT_CHECK(execute_read("SELECT {schema}.guard($1)"));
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

Result<std::string> ServerConnection::read_catalog() {
  GOAKT_TRY(const Table row, execute_read("SELECT {schema}.read_catalog($1)"));
  GOAKT_CHECK(check_rows(row, 1));
  return std::string(row.bytes(0, 0));
}

Result<bool> ServerConnection::replace_catalog(std::string_view expected,
                                               std::string_view replacement) {
  GOAKT_TRY(const Table row,
            execute("SELECT {schema}.replace_catalog($1, $2, $3)", bytea(std::string(expected)),
                    bytea(std::string(replacement))));
  GOAKT_CHECK(check_rows(row, 1));
  return row.number(0, 0) != 0;
}

}  // namespace goakt::storage::postgres
