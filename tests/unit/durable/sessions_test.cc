// What becomes of requests to PostgreSQL that time out or get no new session, and what its
// idempotency keys cost.

#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <string>

namespace engine_test {
namespace {

// The function `hang` runs until the table `gate` is empty. The sequence shows that it was called.
constexpr const char* kCreateHang = R"(
  SET search_path = public;
  CREATE TABLE gate AS SELECT;
  CREATE SEQUENCE hangs;
  CREATE FUNCTION hang() RETURNS bool AS $$ BEGIN
    PERFORM nextval('public.hangs');
    WHILE EXISTS (SELECT FROM public.gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
    RETURN true;
  END $$ LANGUAGE plpgsql)";

// On a busy machine, any request can miss this timeout, so each step is repeated until it works.
TEST_CASE("PostgreSQL: an overdue read is cancelled, and an overdue write keeps its place") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  value_of(store.connect()->store_id());
  store.sql(kCreateHang);
  const auto engine = store.open({.timeout = 2s});
  const Connector connect = engine->share_sessions(1);
  const auto load_until_it_hangs = [&] {
    const std::string_view ids[] = {"a/1"};
    REQUIRE(becomes_true([&] {
      return !connect("")->load(ids) && store.sql("SELECT is_called FROM hangs") == "t";
    }));
  };
  const auto is_served = [&] { return connect("")->store_id().has_value(); };

  SUBCASE("the read of a load") {
    store.sql(R"(
      CREATE OR REPLACE FUNCTION goakt.some_keys(actor text, max_keys bigint) RETURNS TABLE (key text)
        AS 'SELECT public.hang()::text' LANGUAGE sql)");
    load_until_it_hangs();
    CHECK(becomes_true(is_served));
    store.sql("SET lock_timeout = '1min'; DROP TABLE gate");
  }
  SUBCASE("its write") {
    store.sql("ALTER TABLE goakt.actors ADD CHECK (public.hang())");
    load_until_it_hangs();
    CHECK_FALSE(is_served());
    store.sql("DELETE FROM gate");
    CHECK(becomes_true(is_served));
  }
  store.wait_until("SELECT count(*) FROM goakt.actors", "1");
}

TEST_CASE("PostgreSQL: a pool uses its open session if the server grants no further one") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto engine = store.open({.timeout = 60s});
  const Connector connect = engine->share_sessions(2);
  const auto first = connect("");
  value_of(first->store_id());

  // This has the effect of max_connections, but spares the databases of the other tests.
  store.sql("UPDATE pg_database SET datallowconn = false WHERE datname = current_database()");
  REQUIRE_FALSE(engine->connect("")->store_id().has_value());

  const auto second = connect("");  // makes the pool want another session
  Writer(*second, "a/1").write("state");
  CHECK(first->store_id().has_value());
}

TEST_CASE("PostgreSQL: the cost of keys does not depend on expired or dead ones") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  value_of(store.connect()->store_id());
  // Within one transaction, dead rows stay as they do for an old snapshot.
  store.sql(R"(
    BEGIN; SET search_path = goakt; SET enable_seqscan = off; SET enable_bitmapscan = off;
    INSERT INTO replies (id, key, body, expires)
      SELECT 'a/1', n, '', now() + n * interval '1 second' FROM generate_series(-10000, 5000) n)");
  const auto pages_of = [&](const std::string& statement) {
    const std::string so_far =
        "SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relname ^@ 'replies'";
    const int before = std::stoi(store.sql(so_far));
    store.sql(statement);
    return std::stoi(store.sql(so_far)) - before;
  };
  const std::string load = "SELECT count(*) FROM some_keys('a/1', 100)";
  CHECK(pages_of(load) < 20);
  std::string front = "-infinity";
  const auto expiry = [&] { return "SELECT expire_replies('" + front + "', 20000)"; };
  for (int poll = 0; poll < 2; ++poll) front = store.sql(expiry());
  CHECK(store.sql("SELECT count(*) FROM replies") == "5000");
  CHECK(pages_of(expiry()) < 20);
  CHECK(pages_of(load) < 20);
  CHECK(store.sql(load) == "100");
}

}  // namespace
}  // namespace engine_test
