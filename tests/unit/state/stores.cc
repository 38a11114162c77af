#include "tests/unit/state/stores.h"

#include "goakt/state/sqlite/sqlite.h"

#include <sqlite3.h>

namespace engine_test {

std::shared_ptr<Engine> SqliteStore::open(const EngineOptions& options) {
  return value_of(open_sqlite(path, options));
}

void SqliteStore::pass(std::chrono::seconds time) {
  const std::string shift = " - " + std::to_string(Duration(time).count());
  sql("UPDATE messages SET due = due" + shift + ", wake = wake" + shift +
      "; UPDATE events SET at = at" + shift);
}

void SqliteStore::sql(const std::string& statements) {
  if (!session_) {
    sqlite3* opened = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &opened) == SQLITE_OK);
    session_.reset(opened, sqlite3_close);
  }
  auto* const session = static_cast<sqlite3*>(session_.get());
  if (sqlite3_exec(session, statements.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    FAIL(std::string(sqlite3_errmsg(session)));
}

void check_all_refused(Writer& writer, std::string_view text) {
  const auto refused = [&](const auto& result) {
    check_error(result, ErrorCode::state_unavailable, text);
  };
  Connection& db = writer.db;
  const std::string_view ids[] = {"refused/1"};
  refused(db.load(ids));
  refused(writer.try_save({writer.id, writer.row.token, writer.row.version + 1}));
  refused(writer.try_verify());
  refused(db.poll());
  refused(db.store_id());
  refused(db.status());
  refused(db.list_actors("", "", 10));
  refused(db.get_actor(writer.id));
  refused(db.list_messages({}));
  refused(db.retry_message(writer.id, 1));
  refused(db.list_events(0, 10));
  refused(db.delete_events(writer.id));
  refused(db.prune());
}

}  // namespace engine_test
