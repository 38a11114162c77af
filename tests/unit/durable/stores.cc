#include "tests/unit/durable/stores.h"

#include "goakt/base/random.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/sqlite/sqlite.h"
#include "tests/paths.h"
#include "tests/skip.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <libpq-fe.h>
#include <sqlite3.h>

namespace engine_test {

namespace {

std::string content_of(const std::filesystem::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// The server of tests/support/postgres.py.
struct PostgresServer {
  PostgresServer() {
    const std::filesystem::path log = folder.path() / "python.log", ready = folder.path() / "port";
    process.start({"env", "PYTHONPATH=" + goakt::testing::source_path("tests"), "/usr/bin/python3",
                   "-B", "-m", "support.postgres", folder.path()},
                  log);
    becomes_true(
        [&] { return exists(ready) || content_of(log).find("Error") != std::string::npos; });
    port = content_of(ready);
    if (port.empty()) FAIL("PostgreSQL has not started: ", content_of(log));
  }

  ~PostgresServer() {
    process.kill();
    becomes_true([&] { return !exists(folder.path() / "postgres/data/postmaster.pid"); });
  }

  const TestFolder folder;
  ServerProcess process;
  std::string port;
};

const PostgresServer& postgres_server() {
  static PostgresServer server;
  return server;
}

std::shared_ptr<void> open_session(const std::string& url) {
  const std::shared_ptr<PGconn> session(PQconnectdb(url.c_str()), PQfinish);
  if (PQstatus(session.get()) != CONNECTION_OK) FAIL(std::string(PQerrorMessage(session.get())));
  return session;
}

EngineOptions creating(EngineOptions options) {
  options.creates_store = true;
  return options;
}

}  // namespace

std::shared_ptr<Engine> SqliteStore::open(const EngineOptions& options) {
  return value_of(open_sqlite(path, creating(options)));
}

void SqliteStore::pass(std::chrono::seconds time) {
  const std::string shift = " - " + std::to_string(Duration(time).count());
  sql("UPDATE messages SET due = due" + shift + "; UPDATE wake_ups SET at = at" + shift +
      "; UPDATE events SET at = at" + shift + "; UPDATE horizons SET moved_at = moved_at" + shift +
      "; UPDATE replies SET expires = expires" + shift +
      "; UPDATE tombstones SET expires = expires" + shift);
}

std::string SqliteStore::sql(const std::string& statements) {
  if (!session_) {
    sqlite3* opened = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &opened) == SQLITE_OK);
    session_.reset(opened, sqlite3_close);
  }
  auto* const session = static_cast<sqlite3*>(session_.get());
  std::optional<std::string> first;
  const auto keep_first = [](void* kept, int, char** values, char**) {
    auto& value = *static_cast<std::optional<std::string>*>(kept);
    if (!value) value = values[0] == nullptr ? "" : values[0];
    return 0;
  };
  if (sqlite3_exec(session, statements.c_str(), keep_first, &first, nullptr) != SQLITE_OK)
    FAIL(std::string(sqlite3_errmsg(session)));
  return first.value_or("");
}

bool PostgresStore::is_installed() {
  if (postgres_server().port != "none") return true;
  testing::skip_case("PostgreSQL is not installed (Debian package postgresql)");
  return false;
}

std::string PostgresStore::endpoint() {
  return "127.0.0.1:" + postgres_server().port;
}

std::string PostgresStore::certificate() {
  return postgres_server().folder.path() / "postgres/server.pem";
}

// The generator of the thread would repeat names after a TestKit has seeded it.
PostgresStore::PostgresStore() : name("test" + std::to_string(Rng::entropy())) {
  const std::string local =
      "user=goakt host=" + (postgres_server().folder.path() / "postgres").string() +
      " port=" + postgres_server().port + " dbname=";
  session_ = open_session(local + "postgres");
  sql("CREATE DATABASE " + name);
  session_ = open_session(local + name);
}

std::string PostgresStore::url(const std::string& endpoints, const std::string& credentials) const {
  return "postgresql://" + credentials + "@" + endpoints + "/" + name;
}

std::shared_ptr<Engine> PostgresStore::open(const EngineOptions& options) {
  return open_postgres([text = url()] { return text; }, creating(options));
}

void PostgresStore::pass(std::chrono::seconds time) {
  const std::string shift = " - interval '" + std::to_string(time.count()) + " seconds'";
  sql("UPDATE goakt.messages SET due = due" + shift + "; UPDATE goakt.wake_ups SET at = at" +
      shift + "; UPDATE goakt.events SET at = at" + shift +
      "; UPDATE goakt.horizons SET moved_at = moved_at" + shift +
      "; UPDATE goakt.replies SET expires = expires" + shift +
      "; UPDATE goakt.tombstones SET expires = expires" + shift);
  sql("UPDATE goakt.messages SET postponed_to = postponed_to" + shift +
      "; UPDATE goakt.actors SET fronts.due = (fronts).due" + shift +
      " WHERE (fronts).due IS NOT NULL");
  sql("UPDATE goakt.lease_exchanges SET seen_at = seen_at" + shift + ", renewed_at = renewed_at" +
      shift);
  // The times in the engines' bookmarks cannot be shifted, so this voids them, as a restore does.
  sql("REINDEX INDEX goakt.wake_ups_by_time");
}

std::string PostgresStore::sql(const std::string& statements) {
  const std::shared_ptr<PGresult> result(
      PQexec(static_cast<PGconn*>(session_.get()), statements.c_str()), PQclear);
  const std::string error = PQresultErrorMessage(result.get());
  if (!error.empty()) FAIL(error);
  return PQntuples(result.get()) == 0 ? "" : PQgetvalue(result.get(), 0, 0);
}

void PostgresStore::wait_until(const std::string& query, const std::string& expected) {
  INFO(query);
  REQUIRE(becomes_true([&] { return sql(query) == expected; }));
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
  refused(writer.try_look_up("key"));
  refused(db.poll({}));
  refused(db.store_id());
  refused(db.status());
  refused(db.backlog());
  refused(db.owner());
  refused(db.reassign("other"));
  refused(db.acknowledge_losses());
  refused(db.list_actors("", "", 10));
  refused(db.get_actor(writer.id));
  refused(db.list_messages({}));
  refused(db.retry_message({writer.id, {.number = 1}}));
  refused(db.list_events({}));
  refused(db.delete_events(writer.id));
  refused(db.add_failures({}));
  refused(db.list_failures(writer.id));
  refused(db.expire_failures());
  refused(db.vitals());
  refused(db.list_empty_rows("", 1));
  refused(db.list_last_replies(writer.id, 1));
  refused(db.erase_replies(writer.id, "", 1));
}

}  // namespace engine_test
