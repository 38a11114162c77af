// The migrations of the SQL engines, and to which actor system their stores belong.

#include "goakt/durable/storage/sqlite/internal/migrations.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/durable/storage/feed.h"
#include "goakt/durable/storage/postgres/internal/store.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/repair.h"
#include "tests/paths.h"
#include "tests/unit/durable/stores.h"

#include <doctest/doctest.h>

#include <array>
#include <fstream>
#include <iterator>
#include <latch>
#include <set>
#include <sstream>
#include <thread>
#include <type_traits>

namespace engine_test {
namespace {

std::string script_of(const std::string& name) {
  std::ifstream file(goakt::testing::source_path("tests/unit/durable/data/") + name);
  return {std::istreambuf_iterator<char>(file), {}};
}

void fill_as_1_2(SqliteStore& store) {
  store.sql(script_of("sqlite-1.2.0.sql"));
}

void fill_as_1_2(PostgresStore& store) {
  store.sql(script_of("postgres-1.2.0.sql"));
  store.sql("SET search_path = goakt");
}

template <class Test>
void on_sql_engines(const Test& test) {
  SUBCASE("SQLite") {
    SqliteStore store;
    test(store);
  }
  SUBCASE("PostgreSQL") {
    if (!PostgresStore::is_installed()) return;
    PostgresStore store;
    test(store);
  }
}

SqlSchema sql_of(const SqliteStore&) {
  return {sqlite::sql_files()};
}

SqlSchema sql_of(const PostgresStore&) {
  return {postgres::sql_files()};
}

// A minor release that follows this one. It must outlive its engines.
class NextRelease {
 public:
  NextRelease(const SqlSchema& current, std::string migration)
      : migration_(std::move(migration)), files_(current.files.begin(), current.files.end()) {
    files_.push_back({name_, migration_});
  }

  std::unique_ptr<Connection> connect(SqliteStore& store,
                                      const EngineOptions& options = kPatient) const {
    return value_of(sqlite::open_engine(sql(), store.path, options))->connect("shop");
  }

  std::unique_ptr<Connection> connect(PostgresStore& store,
                                      const EngineOptions& options = kPatient) const {
    const auto url = [text = store.url()] { return text; };
    return postgres::open_engine(
               std::make_shared<postgres::Store>(sql(), url, "goakt", options, Logger()))
        ->connect("shop");
  }

 private:
  SqlSchema sql() const { return {files_, kSchemaVersion + 1}; }

  const std::string name_ = "migrations/" + std::to_string(kSchemaVersion + 1) + "_test.sql";
  const std::string migration_;
  std::vector<EmbeddedFile> files_;
};

// Returns one line for each table, column, index and so on.
template <class Store>
std::set<std::string> describe_schema(Store& store) {
  std::istringstream text(store.sql(script_of(
      std::is_same_v<Store, SqliteStore> ? "describe-sqlite.sql" : "describe-postgres.sql")));
  std::set<std::string> lines;
  for (std::string line; std::getline(text, line);) lines.insert(line);
  return lines;
}

template <class Store>
std::vector<std::string> table_names(Store& store) {
  constexpr std::string_view kLabel = "table ";
  std::vector<std::string> names;
  for (const std::string& line : describe_schema(store))
    if (line.starts_with(kLabel)) names.push_back(line.substr(kLabel.size()));
  REQUIRE(!names.empty());
  return names;
}

// Repeats the first request, as a node does while the store is locked.
Result<Uuid> first_request(Connection& db) {
  Result<Uuid> id = db.store_id();
  const auto has_state = [&](const std::string& state) {
    return id.error().message().find("SQLSTATE " + state) != std::string::npos;
  };
  while (!id && (has_state("55P03") || has_state("55L02"))) id = db.store_id();
  return id;
}

// Checks that the rows of fill_as_1_2() are there, and that each table can be changed.
void check_migrated(Connection& db) {
  Writer actor(db, "a/1");
  CHECK(actor.row.version == 1);
  CHECK(actor.row.state.bytes == "one");
  CHECK(actor.row.keys == std::vector<std::string>{"key"});
  CHECK(actor.reply("key") == "kept");
  CHECK(value_of(db.list_stale({"a", {"x"}})).at(0).state == "one");
  CHECK(value_of(db.poll({{"a"}, 10})).at(0).id == "a/1");
  CHECK(actor.due() == "m");
  CHECK(value_of(db.list_messages({.only_reminders = true})).at(0).message.body == "r");

  actor.commit({{Effect::Op::done, {}, actor.fetch().at(0).number},
                {Effect::Op::event, "test.Event", 0, "second"}});
  value_of(db.poll({}));
  const std::vector<EventRow> events = value_of(db.list_events({})).rows;
  REQUIRE(events.size() == 2);
  CHECK(events[0].event.bytes == "first");
  CHECK(events[1].position == 2);
  CHECK(events[1].number == 2);
  CHECK(value_of(db.delete_events("a/1")) == 2);
  CHECK(value_of(apply_repair(db, delete_state("a/1"))));
  CHECK(actor.refusal() == Refusal::fenced);
}

TEST_CASE("migrations: a store of release 1.2.0 is migrated once if several nodes start at once") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const std::string id = store.sql("SELECT store FROM meta");
    std::array<std::unique_ptr<Connection>, 4> nodes;
    std::latch start(nodes.size());
    std::vector<std::jthread> threads;
    for (auto& node : nodes) node = store.open(kPatient)->connect("shop");
    for (auto& node : nodes)
      threads.emplace_back([&, db = node.get()] {
        start.arrive_and_wait();
        const Result<Uuid> found = first_request(*db);
        CHECK((found ? found->to_string() : found.error().message()) == id);
      });
    threads.clear();
    CHECK(value_of(nodes[0]->owner()) == "shop");
    check_migrated(*nodes[0]);
  });
}

TEST_CASE(
    "migrations: the states in a store of schema version 4 are stale until they are indexed") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    for (const EmbeddedFile& migration : SqlSchema{sql_of(store).files, 4}.scripts_from(1)) {
      const std::string script(migration.content);
      store.sql(std::is_same_v<decltype(store), SqliteStore&>
                    ? script
                    : "DO $$ BEGIN " + script + " END $$");
    }
    store.sql("UPDATE meta SET layout = 4");

    const auto db = store.open(kPatient)->connect();
    const IndexQuery query{.kind = "a", .equal = {{"x", "1"}}, .timeout = kPatient.timeout};
    CHECK(value_of(db->query(query)).incomplete_field == "x");
    const StaleRow row = value_of(db->list_stale({"a", {"x"}})).at(0);
    const Reindex rows[] = {{row.id, row.created, row.version, {"x", {{"x", "1"}}}}};
    CHECK(value_of(db->reindex(rows)) == 1);
    CHECK(value_of(db->query(query)).rows.at(0).position.id == "a/1");
    Writer(*db, "a/2").write("two");
    CHECK(value_of(db->list_stale({"a", {"x"}})).at(0).state == "two");
  });
}

TEST_CASE("migrations: a migration gives each receiver a wake-up, and keeps quarantined messages") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const bool is_sqlite = std::is_same_v<decltype(store), SqliteStore&>;
    const std::string in_a_century =
        is_sqlite ? "(strftime('%s', 'now') + 36500 * 86400) * 1000000000" : "now() + '36500 days'";
    const std::string copy = "INSERT INTO messages (id, name, body, wake, attempts, due) SELECT ";
    const std::string of_first = " FROM messages WHERE n = 1";
    store.sql(copy + "'Big/1', name, body, wake, 0, due" + of_first);
    store.sql(copy + "'Big/1', name, body, wake, 0, due" + of_first);
    store.sql(copy + "'a/2', name, body, wake, 2, " + in_a_century + of_first);

    const auto db = store.connect();
    const std::vector<MessageRow> dead = value_of(db->list_messages({.only_dead_letters = true}));
    REQUIRE(dead.size() == 1);
    CHECK(dead[0].id == "a/2");
    CHECK(dead[0].due < store.now() + 24h);
    CHECK(store.sql("SELECT count(*) FROM wake_ups") == "2");
    CHECK(value_of(db->poll({{"big"}, 10})).at(0).id == "Big/1");
    CHECK(Writer(*db, "Big/1").due() == "mm");
  });
}

TEST_CASE("migrations: a migration numbers the events, and keeps the positions of readers valid") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const bool is_sqlite = std::is_same_v<decltype(store), SqliteStore&>;
    // Position 1 has expired, and 4 and 6 were deleted.
    for (const std::string event : {"2, 'b/1'", "3, 'a/1'", "5, 'b/1'"})
      store.sql("INSERT INTO events (position, id, at, type, body) SELECT " + event +
                ", at, type, body FROM events LIMIT 1");
    store.sql("DELETE FROM events WHERE coalesce(position, 1) = 1");
    store.sql(is_sqlite ? "UPDATE sqlite_sequence SET seq = 6 WHERE name = 'events'"
                        : "UPDATE meta SET last_event = 6");

    const auto db = store.open(kPatient)->connect();
    const auto numbers_after = [&](std::int64_t position) {
      std::string numbers;
      const EventPage page = value_of(read_events(*db, {.after = EventCursor{position}}));
      for (const EventRow& row : page.events) numbers += std::to_string(row.number);
      return numbers;
    };
    CHECK(numbers_after(1) == "112");
    CHECK(numbers_after(4) == "2");
    CHECK(numbers_after(6) == "");
    check_error(read_events(*db, {.after = EventCursor()}), ErrorCode::cursor_expired,
                "have expired");
    Writer(*db, "b/1").commit({{Effect::Op::event, "t"}});
    value_of(db->poll({}));
    CHECK(numbers_after(6) == "3");
  });
}

TEST_CASE("migrations: a migration that fails changes nothing") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    store.sql("CREATE TABLE losses (x int)");
    const auto db = store.open(kPatient)->connect("shop");
    check_error(db->store_id(), ErrorCode::state_unavailable, "already exists");
    CHECK(store.sql("SELECT layout FROM meta") == "1");
    store.sql("DROP TABLE losses");
    check_migrated(*db);
  });
}

TEST_CASE("migrations: their result equals schema.sql, in which each table has a primary key") {
  on_sql_engines([](auto& store) {
    std::remove_reference_t<decltype(store)> fresh;
    fill_as_1_2(store);
    value_of(store.connect()->store_id());
    value_of(fresh.connect()->store_id());
    const std::set<std::string> migrated = describe_schema(store), created = describe_schema(fresh);
    for (const std::string& line : migrated) CHECK_MESSAGE(created.contains(line), line);
    for (const std::string& line : created) CHECK_MESSAGE(migrated.contains(line), line);
    for (const std::string& table : table_names(fresh))
      CHECK_MESSAGE(created.contains("primary key of " + table), table);
  });
}

TEST_CASE("migrations: a rolling update adds a column to each table") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const auto old_node = store.open(kPatient)->connect("shop");
    Writer running(*old_node, "b/1");
    running.write("before");
    std::string migration;
    for (const std::string& table : table_names(store))
      migration += "ALTER TABLE " + table + " ADD COLUMN note text NOT NULL DEFAULT 'new';";
    const NextRelease release(sql_of(store), migration);
    const auto new_node = release.connect(store);

    if (std::is_same_v<decltype(store), PostgresStore&>) {
      store.sql("BEGIN; LOCK actors IN ACCESS SHARE MODE");  // as pg_dump does
      check_error(new_node->store_id(), ErrorCode::state_unavailable, "waits for a table");
      running.write("during a backup");
      store.sql("ROLLBACK");
    }
    value_of(first_request(*new_node));
    running.write("after");
    CHECK(store.sql("SELECT note FROM actors WHERE id = 'b/1'") == "new");
    check_migrated(*old_node);

    Writer moved(*new_node, "b/1");
    CHECK(moved.row.state.bytes == "after");
    moved.write("by the new node");
    CHECK(running.refusal() == Refusal::fenced);
    const auto rolled_back = store.open(kPatient)->connect("shop");
    CHECK(Writer(*rolled_back, "b/1").row.state.bytes == "by the new node");
    CHECK(store.sql("SELECT layout FROM meta") == std::to_string(kSchemaVersion + 1));
  });
}

TEST_CASE(
    "migrations: a node that stops interrupts its migration, which then has changed nothing") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    value_of(store.connect()->store_id());
    const bool is_sqlite = std::is_same_v<decltype(store), SqliteStore&>;
    const std::string endless = is_sqlite ? "WITH RECURSIVE ones AS (SELECT 1 UNION ALL SELECT 1 "
                                            "FROM ones) SELECT count(*) FROM ones;"
                                          : "PERFORM pg_sleep(3600);";
    const NextRelease release(sql_of(store), "DELETE FROM actors;" + endless);
    auto node = release.connect(store, {.timeout = is_sqlite ? 100ms : 2000ms});
    for (PollLoop poll(1ms, kPatient.timeout);;) {
      const Result<Uuid> refused = node->store_id();
      REQUIRE(!refused);
      if (refused.error().message().find("_test.sql, 1 of 1") != std::string::npos) break;
      REQUIRE(poll.pause());
    }
    node.reset();
    // This one waits for the end of the other's transaction.
    const NextRelease corrected(sql_of(store), "CREATE TABLE notes (id text PRIMARY KEY);");
    check_migrated(*corrected.connect(store));
  });
}

TEST_CASE("migrations: a check neither migrates nor claims a store") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const auto engine = store.open(kPatient);
    CHECK(engine->check("shop").has_value());
    CHECK(store.sql("SELECT layout FROM meta") == "1");
    value_of(engine->connect()->store_id());
    CHECK(engine->check("shop").has_value());
    CHECK(value_of(engine->connect("bank")->owner()) == "bank");
    check_error(engine->check("shop"), ErrorCode::state_unavailable, R"("bank", not to "shop")");
  });
}

TEST_CASE("migrations: a store refuses all systems but its first, until it is reassigned") {
  on_sql_engines([](auto& store) {
    const auto shop = store.open(kPatient)->connect("shop");
    const auto engine = store.open(kPatient);
    const auto bank = engine->connect("bank");
    Writer actor(*shop, "a/1");
    actor.write("one");
    check_error(bank->poll({}), ErrorCode::state_unavailable, R"("shop", not to "bank")");
    check_error(bank->poll({}), ErrorCode::state_unavailable, "goaktctl state reassign");

    REQUIRE(engine->connect()->reassign("bank").has_value());
    check_all_refused(actor, R"("bank", not to "shop")");
    CHECK(Writer(*bank, "a/1").row.state.bytes == "one");
  });
}

TEST_CASE("migrations: expired tombstones are removed") {
  on_sql_engines([](auto& store) {
    fill_as_1_2(store);
    const auto db = store.connect();
    CHECK(value_of(apply_repair(*db, delete_state("a/1"))));
    Writer(*db, "a/2").commit({{Effect::Op::release}});
    value_of(db->poll({}));
    CHECK(store.sql("SELECT count(*) FROM tombstones") == "1");
    store.pass(2 * kTombstoneTime);
    value_of(db->poll({}));
    CHECK(store.sql("SELECT count(*) FROM tombstones") == "0");
  });
}

TEST_CASE("PostgreSQL: all tables can be published, also those of a store that already is") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  fill_as_1_2(store);
  SUBCASE("as it was created") {}
  SUBCASE("with a key of the administrator") {
    store.sql("ALTER TABLE events ADD PRIMARY KEY (n)");
  }
  store.sql("CREATE PUBLICATION p FOR ALL TABLES");
  check_migrated(*store.open(kPatient)->connect("shop"));
  CHECK(store.sql("SELECT string_agg(tablename, ' ') FROM pg_tables WHERE schemaname = 'goakt' AND "
                  "NOT EXISTS "
                  "(SELECT FROM pg_index WHERE indrelid = tablename::regclass AND indisprimary)") ==
        "");
}

TEST_CASE("PostgreSQL: a check refuses an unsafe server also before the migration") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  fill_as_1_2(store);
  store.sql("ALTER DATABASE " + store.name + " SET synchronous_commit = off");
  check_error(store.open(kPatient)->check("shop"), ErrorCode::state_unavailable,
              "synchronous_commit = off");
}

TEST_CASE("PostgreSQL: an unsafe server gets neither a store nor a migration") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  SUBCASE("the database is empty") {}
  SUBCASE("it has an old store") {
    fill_as_1_2(store);
  }
  store.sql("ALTER DATABASE " + store.name + " SET synchronous_commit = off");
  const std::string count = "SELECT count(*) FROM pg_class";
  const std::string before = store.sql(count);
  check_error(store.open(kPatient)->connect()->store_id(), ErrorCode::state_unavailable,
              "synchronous_commit = off");
  CHECK(store.sql(count) == before);
}

TEST_CASE("PostgreSQL: a check accepts a store of schema version 2") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  value_of(store.open(kPatient)->connect("shop")->store_id());
  // The function `guard`, which is all that a check calls, is the same in that schema version.
  store.sql("UPDATE goakt.meta SET layout = 2, oldest_version = 2");
  CHECK(store.open(kPatient)->check("shop").has_value());
  check_error(store.open(kPatient)->check("bank"), ErrorCode::state_unavailable, "belongs to");
  CHECK(store.sql("SELECT layout FROM goakt.meta") == "2");
}

TEST_CASE("PostgreSQL: a connection does not wait for a long migration") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  fill_as_1_2(store);
  store.sql("BEGIN; LOCK meta");
  check_error(store.open(kPatient)->connect("shop")->store_id(), ErrorCode::state_unavailable,
              "lock timeout");
  store.sql("ROLLBACK");
}

TEST_CASE("PostgreSQL: nodes of another schema version are refused") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer actor(*db, "a/1");
  // The first statement of release 1.2.0 for each connection.
  store.sql(
      "DO $$ BEGIN PERFORM store FROM goakt.meta WHERE goakt.guard(store); "
      "EXCEPTION WHEN OTHERS THEN PERFORM set_config('test.error', SQLERRM, false); END $$");
  CHECK(store.sql("SHOW test.error")
            .ends_with("nodes of schema version 1 cannot use; upgrade this node"));
  // That of release 2.0.
  store.sql(
      "DO $$ BEGIN PERFORM goakt.guard(ARRAY[store::text, '', '5']) FROM goakt.meta; "
      "EXCEPTION WHEN OTHERS THEN PERFORM set_config('test.error', SQLERRM, false); END $$");
  CHECK(store.sql("SHOW test.error")
            .ends_with("nodes of schema version 5 cannot use; upgrade this node"));
  store.sql("UPDATE goakt.meta SET layout = 99, oldest_version = 99");
  check_all_refused(actor, "schema version 99");
}

TEST_CASE("PostgreSQL: a role that may not create or migrate a store learns what it needs") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const std::string role = store.name;
  store.sql("CREATE USER " + role + " PASSWORD 'x'");
  const auto engine = open_postgres(
      [url = store.url(PostgresStore::endpoint(), role + ":x")] { return url; }, kPatient);
  const auto db = engine->connect("shop");
  check_error(db->store_id(), ErrorCode::state_unavailable, "grant it CREATE on the database");

  fill_as_1_2(store);
  const std::string grant = "GRANT USAGE ON SCHEMA goakt TO " + role +
                            "; GRANT ALL ON ALL TABLES IN SCHEMA goakt TO " + role +
                            "; GRANT ALL ON ALL SEQUENCES IN SCHEMA goakt TO " + role;
  store.sql(grant);
  check_error(db->store_id(), ErrorCode::state_unavailable, "the role " + role + " cannot migrate");
  check_error(engine->check("shop"), ErrorCode::state_unavailable, "cannot migrate");
  value_of(store.connect()->store_id());
  store.sql(grant);
  check_migrated(*db);
}

TEST_CASE("PostgreSQL: a migration that takes longer than the timeout is completed") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  fill_as_1_2(store);
  store.sql(
      "CREATE FUNCTION wait() RETURNS event_trigger AS $$ BEGIN SET LOCAL lock_timeout = 0; "
      "PERFORM pg_advisory_xact_lock(1); END $$ LANGUAGE plpgsql; "
      "CREATE EVENT TRIGGER slow ON ddl_command_end EXECUTE FUNCTION wait(); SELECT "
      "pg_advisory_lock(1)");
  store.sql("ALTER DATABASE " + store.name + " SET statement_timeout = '1s'");
  const auto db = store.connect({.timeout = 1s});
  do REQUIRE(!db->store_id());
  while (store.sql("SELECT count(*) FROM pg_locks WHERE objid = 1 AND NOT granted") == "0");
  CHECK(!db->store_id());  // This takes longer than either timeout.
  store.sql("SELECT pg_advisory_unlock(1)");
  store.wait_until("SELECT layout > 1 FROM meta", "t");
}

TEST_CASE("PostgreSQL: each schema has a store of its own") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto connect = [&](const std::string& schema) {
    return open_postgres([url = store.url()] { return url; }, kPatient, schema)
        ->connect("of-" + schema);
  };
  for (const std::string schema : {"select", "Shop-1", "shop-1", "public"}) {
    const auto db = connect(schema);
    Writer actor(*db, "a/1");
    CHECK(actor.row.version == 0);
    actor.write(schema);
    actor.commit({{Effect::Op::event, "t"}});
    value_of(db->poll({}));
    CHECK(value_of(db->status()).last_event == 1);
  }
  for (const std::string& schema :
       std::vector<std::string>{"", "a\"b", "a'b", "a$b", "a%b", "pg_a", std::string(64, 'a')})
    check_error(connect(schema)->store_id(), ErrorCode::state_unavailable,
                "the name of the schema");
  CHECK(store.sql("SELECT to_regnamespace('goakt')") == "");
}

}  // namespace
}  // namespace engine_test
