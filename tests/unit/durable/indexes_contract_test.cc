// Index entries, stamps and queries, on all engines.

#include "goakt/base/random.h"
#include "goakt/durable/storage/index_requests.h"
#include "goakt/durable/storage/pool.h"
#include "goakt/durable/storage/repair.h"
#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace engine_test {
namespace {

using Output = IndexQuery::Output;

void write_indexed(Writer& actor, Indexed indexed, std::string bytes = "state") {
  Save save = actor.next({}, Value{"test.State", std::move(bytes)});
  save.indexed = std::move(indexed);
  REQUIRE(actor.save(save));
}

void add_actor(Connection& db, std::string id, Indexed indexed, std::string bytes = "state") {
  Writer actor(db, std::move(id));
  write_indexed(actor, std::move(indexed), std::move(bytes));
}

// Returns the ids of all pages, or the field for which the query is refused.
std::string found_by(Connection& db, IndexQuery query) {
  query.timeout = kPatient.timeout;
  for (std::string ids;;) {
    const IndexPage page = value_of(db.query(query));
    if (!page.incomplete_field.empty()) return "incomplete: " + page.incomplete_field;
    REQUIRE(page.rows.size() <= query.limit);
    for (const IndexRow& row : page.rows) ids += (ids.empty() ? "" : " ") + row.position.id;
    if (!page.has_more) return ids;
    REQUIRE(!page.rows.empty());
    query.after = page.rows.back().position;
  }
}

std::string found_with(Connection& db, std::string field, std::string value) {
  return found_by(db, {"a", {{std::move(field), std::move(value)}}});
}

std::int64_t counted_by(Connection& db, IndexQuery query) {
  query.output = Output::count;
  query.timeout = kPatient.timeout;
  return value_of(db.query(query)).count;
}

std::string stale_ids(Connection& db, const StaleQuery& query) {
  std::string ids;
  for (const StaleRow& row : value_of(db.list_stale(query)))
    ids += (ids.empty() ? "" : " ") + row.id;
  return ids;
}

std::int64_t reindex_one(Connection& db, const StaleRow& row, Indexed indexed) {
  const Reindex rows[] = {{row.id, row.created, row.version, std::move(indexed)}};
  return value_of(db.reindex(rows));
}

ON_EACH_ENGINE("index entries follow the state") {
  Writer actor(db, "a/1");
  const Writer without_state(db, "a/2");
  add_actor(db, "ab/1", {"x y", {{"x", "1"}}});
  write_indexed(actor, {"x y", {{"x", "1"}, {"y", "1"}}});
  CHECK(found_with(db, "x", "1") == "a/1");
  CHECK(found_by(db, {"a"}) == "a/1");

  actor.commit({event("no state")});
  write_indexed(actor, {"x y", {{"x", "1"}, {"y", "1"}}}, "the same values");
  CHECK(found_with(db, "x", "1") == "a/1");
  write_indexed(actor, {"x y", {{"x", "2"}, {"y", "1"}}});
  CHECK(found_with(db, "x", "1") == "");
  CHECK(found_by(db, {"a", {{"x", "2"}, {"y", "1"}}}) == "a/1");
  CHECK(actor.is_current());

  Writer successor(db, "a/1");
  Save fenced = actor.next({}, Value{"test.State", "late"});
  fenced.indexed = {"x y", {{"x", "3"}}};
  CHECK(!actor.save(fenced));
  CHECK(found_with(db, "x", "3") == "");

  REQUIRE(successor.save(successor.next({}, Value())));
  CHECK(found_with(db, "y", "1") == "");
  write_indexed(successor, {"x y", {{"x", "2"}, {"y", "1"}}});
  CHECK(found_with(db, "y", "1") == "a/1");
  CHECK(value_of(apply_repair(db, delete_state("a/1"))));
  CHECK(found_with(db, "y", "1") == "");
  CHECK(counted_by(db, {"a"}) == 0);
}

ON_EACH_ENGINE("index values are any bytes, and compare bytewise") {
  const std::string zero(1, '\0'), greatest(kMaxIndexValueSize, '\xff');
  const std::vector<std::string> descending = {greatest, "\x80", "a" + zero, "a", zero, ""};
  for (std::size_t i = 0; i < descending.size(); ++i)
    add_actor(db, "a/" + std::to_string(i), {"x", {{"x", descending[i]}}});
  add_actor(db, "a/absent", {"x"});
  CHECK(found_by(db, {.kind = "a", .range = {"x"}, .limit = 1}) == "a/5 a/4 a/3 a/2 a/1 a/0");
  CHECK(found_by(db, {.kind = "a", .range = {"x", zero, "a" + zero}}) == "a/4 a/3");
  CHECK(found_by(db, {.kind = "a", .range = {"x", "b", "a"}}) == "");
  CHECK(found_with(db, "x", "") == "a/5");
  CHECK(found_with(db, "x", greatest) == "a/0");
  // A position outside of the range does not widen it.
  CHECK(found_by(db, {.kind = "a", .range = {"x", "\x80"}, .after = {"", "a/5"}}) == "a/1 a/0");
}

ON_EACH_ENGINE("an actor with a repeated field is returned once") {
  add_actor(db, "a/1", {"x", {{"x", "a"}, {"x", "c"}, {"x", "e"}}});
  add_actor(db, "a/2", {"x", {{"x", "b"}, {"x", "d"}}});
  IndexQuery query{.kind = "a", .range = {.field = "x", .is_repeated = true}, .limit = 1};
  CHECK(found_by(db, query) == "a/1 a/2");
  CHECK(counted_by(db, query) == 2);
  query.range.from = "b";
  CHECK(found_by(db, query) == "a/2 a/1");
  query.range.is_descending = true;
  CHECK(found_by(db, query) == "a/1 a/2");
  query.range.to = "e";
  CHECK(found_by(db, query) == "a/2 a/1");
  CHECK(found_by(db, {"a", {{"x", "a"}, {"x", "e"}}}) == "a/1");
}

ON_EACH_ENGINE("pages with states are limited in bytes") {
  const std::string large(kMaxFetchedBytes / 2, 's');
  for (const char* id : {"a/1", "a/2", "a/3"}) add_actor(db, id, {"x", {{"x", "1"}}}, large);
  const IndexQuery query{
      .kind = "a", .equal = {{"x", "1"}}, .output = Output::states, .timeout = kPatient.timeout};
  const IndexPage page = value_of(db.query(query));
  REQUIRE(page.rows.size() == 2);
  CHECK(page.has_more);
  CHECK(page.rows[1].version == 1);
  CHECK(page.rows[1].type == "test.State");
  CHECK((page.rows[1].state == large));
  CHECK(found_by(db, query) == "a/1 a/2 a/3");
  CHECK(stale_ids(db, {"a", {"y"}}) == "a/1 a/2");
}

ON_EACH_ENGINE("a query is refused while a row is stale for one of its fields") {
  add_actor(db, "a/1", {"x y", {{"x", "1"}, {"y", "1"}}});
  add_actor(db, "b/1", {});
  Writer older(db, "a/2");
  write_indexed(older, {"x yy", {{"x", "1"}}});
  CHECK(found_with(db, "x", "1") == "a/1 a/2");
  CHECK(found_by(db, {"a", {{"x", "1"}}, {"y"}}) == "incomplete: y");
  CHECK(
      value_of(db.query({.kind = "a", .range = {"y"}, .output = Output::count})).incomplete_field ==
      "y");

  const Indexed complete{"x y", {{"x", "1"}, {"y", "1"}}};
  const StaleRow row = value_of(db.list_stale({"a", {"x", "y"}})).at(0);
  CHECK(row.type == "test.State");
  CHECK(row.state == "state");
  CHECK(reindex_one(db, row, complete) == 1);
  CHECK(found_with(db, "y", "1") == "a/1 a/2");
  CHECK(older.is_current());

  // Its values are the same as before, but the backfill has changed the entries.
  write_indexed(older, {"x yy", {{"x", "1"}}});
  CHECK(found_with(db, "y", "1") == "incomplete: y");
  CHECK(reindex_one(db, row, complete) == 0);
  write_indexed(older, {"x y", {{"x", "1"}}});
  CHECK(found_with(db, "y", "1") == "a/1");
  older.write("without indexes");
  CHECK(found_with(db, "x", "1") == "incomplete: x");
  CHECK(found_by(db, {"a"}) == "a/1 a/2");
}

ON_EACH_ENGINE("a save without a state does not keep a row from being indexed") {
  Writer busy(db, "a/1");
  busy.write("without indexes");
  busy.commit({event("before the listing")});
  const StaleRow row = value_of(db.list_stale({"a", {"x"}})).at(0);
  busy.commit({event("behind it")});
  CHECK(reindex_one(db, row, {"x", {{"x", "1"}}}) == 1);
  busy.commit({event("behind the backfill")});
  CHECK(found_with(db, "x", "1") == "a/1");
}

ON_EACH_ENGINE("stale rows are listed by id, whatever their stamps") {
  const char* const stamps[] = {"x", "", "x y", "y", "x y z", ""};
  for (int i = 0; i < 6; ++i) add_actor(db, "a/" + std::to_string(i), {stamps[i]});
  CHECK(stale_ids(db, {"a", {"x", "y"}}) == "a/0 a/1 a/3 a/5");
  CHECK(stale_ids(db, {"a", {"x", "y"}, "a/0", 2}) == "a/1 a/3");
  CHECK(stale_ids(db, {"a", {"y", "x"}, "a/1", 9, true}) == "a/3 a/4 a/5");
  CHECK(stale_ids(db, {"a", {}, "", 9, true}) == "a/0 a/2 a/3 a/4");
  CHECK(stale_ids(db, {"a", {}}) == "");

  // Another row of the same actor has the same version.
  const StaleRow removed = value_of(db.list_stale({"a", {"y"}})).at(0);
  CHECK(value_of(apply_repair(db, delete_state("a/0"))));
  CHECK(reindex_one(db, removed, {"y"}) == 0);
  add_actor(db, "a/0", {});
  CHECK(reindex_one(db, removed, {"y"}) == 0);
}

// Adds actors whose values are common or rare, so that the SQL engines use each of their ways.
void add_random_actors(Connection& db) {
  Rng rng(7);
  std::vector<std::string> ids;
  for (std::int64_t i = 0; i < 3 * kFirstQuerySteps; ++i)
    ids.push_back("a/" + std::to_string(10'000 + i));
  const auto rows = value_of(db.load(std::vector<std::string_view>(ids.begin(), ids.end())));
  std::vector<Save> saves;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto below = [&](std::uint64_t bound) { return std::to_string(rng.below(bound)); };
    saves.push_back({ids[i], rows[i].token, 1, Value{"test.State", "s"}, {}, rows[i].created});
    saves.back().indexed = {"half rare tags time",
                            {{"half", below(2)},
                             {"rare", below(30)},
                             {"tags", "a" + below(90)},
                             {"tags", "b" + below(90)},
                             {"time", below(500)}}};
  }
  std::vector<const Save*> batch;
  for (const Save& save : saves) batch.push_back(&save);
  value_of(db.save(batch));
}

// The memory engine looks at each actor, and the cases above have checked it.
TEST_CASE("the queries of the SQL engines agree with a full scan") {
  const auto scan = MemoryStore().connect();
  add_random_actors(*scan);
  std::vector<std::unique_ptr<TestStore>> stores;
  stores.push_back(std::make_unique<SqliteStore>());
  if (PostgresStore::is_installed()) stores.push_back(std::make_unique<PostgresStore>());
  std::vector<std::unique_ptr<Connection>> engines;
  for (const auto& store : stores) add_random_actors(*engines.emplace_back(store->connect()));
  const std::vector<IndexEntry> equalities[] = {
      {}, {{"half", "0"}}, {{"half", "1"}, {"rare", "7"}}, {{"half", "0"}, {"half", "1"}}};
  const IndexRange ranges[] = {{},
                               {"time"},
                               {"time", "17", "2", true},
                               {"tags", "a5", "b7", false, true},
                               {"tags", "a5", "b7", true, true}};
  for (const std::vector<IndexEntry>& equal : equalities) {
    for (const IndexRange& range : ranges) {
      INFO(equal.size(), " equalities, and the range of ", range.field);
      const IndexQuery query{.kind = "a", .equal = equal, .range = range, .limit = 700};
      IndexQuery one_page = query;
      one_page.limit = 10'000;
      const std::string expected = found_by(*scan, one_page);
      for (const auto& db : engines) {
        INFO(value_of(db->status()).version);
        CHECK((found_by(*db, query) == expected));
        CHECK(counted_by(*db, query) == std::ranges::count(expected, '/'));
      }
    }
  }
}

void check_time_limit(Connection& db) {
  add_actor(db, "a/1", {"x", {{"x", "1"}}});
  check_error(db.query({.kind = "a", .range = {"x"}, .timeout = 0s}), ErrorCode::request_timeout,
              "too many index entries");
  CHECK(found_with(db, "x", "1") == "a/1");
}

TEST_CASE("SQLite: a query has a time limit") {
  SqliteStore store;
  check_time_limit(*store.connect());
}

TEST_CASE("PostgreSQL: a query has a time limit, and the backfill skips locked rows") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  check_time_limit(*db);
  add_actor(*db, "a/2", {});
  std::vector<Reindex> rows;
  for (const StaleRow& row : value_of(db->list_stale({"a", {"y"}})))
    rows.push_back({row.id, row.created, row.version, {"y", {{"y", "1"}}}});
  store.sql("BEGIN; SELECT id FROM goakt.actors WHERE id = 'a/1' FOR UPDATE");
  CHECK(value_of(db->reindex(rows)) == 1);
  CHECK(stale_ids(*db, {"a", {"y"}}) == "a/1");
  CHECK(found_by(*db, {"a"}) == "a/1 a/2");
}

TEST_CASE("PostgreSQL: a save writes only the entries that have changed") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  Writer actor(*db, "a/1");
  const std::string writer_of_x = "SELECT xmin FROM goakt.index_entries WHERE field = 'x'";
  write_indexed(actor, {"x y", {{"x", "1"}, {"y", "1"}}});
  const std::string first = store.sql(writer_of_x);
  write_indexed(actor, {"x y", {{"x", "1"}, {"y", "2"}}});
  CHECK(store.sql(writer_of_x) == first);
  // Without a change, it does not even read them.
  store.sql("BEGIN; LOCK goakt.index_entries");
  write_indexed(actor, {"x y", {{"x", "1"}, {"y", "2"}}}, "another state");
}

// Runs its requests when the test says so.
class HeldPool final : public Pool {
 public:
  explicit HeldPool(std::unique_ptr<Connection> connection = MemoryStore().connect())
      : connection_(std::move(connection)) {}

  void run(std::function<void(Connection&)> request, std::function<void()> done) override {
    held.emplace_back(std::move(request), std::move(done));
  }

  void finish_last() {
    const auto job = std::move(held.back());
    held.pop_back();
    job.first(*connection_);
    job.second();
  }

  std::deque<std::pair<std::function<void(Connection&)>, std::function<void()>>> held;

 private:
  const std::unique_ptr<Connection> connection_;
};

TEST_CASE("PostgreSQL: waiting pages share a round trip") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto pool = std::make_shared<HeldPool>(store.connect());
  const storage::Options options{.index_pool = pool};
  FakeClock clock;
  IndexRequests requests(options, clock);
  std::size_t answered = 0;
  // Without any actors, no query can exceed its slice.
  for (std::size_t i = 0; i < IndexRequests::kConnections + IndexRequests::kMaxPipelined; ++i)
    requests.query({"a"}, [&](const Result<IndexPage>& page) { answered += page ? 1U : 0U; });
  for (int round_trip = 0; round_trip < 2; ++round_trip) pool->finish_last();
  CHECK(answered == 1 + IndexRequests::kMaxPipelined);
}

TEST_CASE("PostgreSQL: a query that times out leaves the results of those before it") {
  if (!PostgresStore::is_installed()) return;
  PostgresStore store;
  const auto db = store.connect();
  for (const char* id : {"a/1", "b/1"}) add_actor(*db, id, {});
  const IndexQuery queries[] = {{.kind = "a", .timeout = 1min},
                                {.kind = "b", .timeout = 1min},
                                {.kind = "a", .timeout = 0s},
                                {.kind = "a", .timeout = 1min}};
  check_error(db->query_some(std::span(queries).subspan(2)), ErrorCode::request_timeout, "");
  const std::vector<IndexPage> pages = value_of(db->query_some(queries));
  REQUIRE(pages.size() == 2);
  CHECK(pages[1].rows.at(0).position.id == "b/1");
}

TEST_CASE("slow pages of one kind leave a connection to the others, and get a second attempt") {
  const auto pool = std::make_shared<HeldPool>();
  int timeouts = 3;
  const auto admit = [&](Connection&) -> Status {
    if (timeouts-- > 0) return fail(ErrorCode::request_timeout);
    return {};
  };
  const storage::Options options{.admit = admit, .index_pool = pool};
  FakeClock clock;
  IndexRequests requests(options, clock);
  std::string answered;
  const auto ask = [&](const std::string& kind) {
    requests.query({kind},
                   [&, kind](const Result<IndexPage>& page) { answered += page ? kind : "!"; });
  };
  for (int i = 0; i < 50; ++i) ask("a");
  for (int i = 0; i < 2; ++i) pool->finish_last();
  std::swap(pool->held.at(0), pool->held.at(1));  // The second attempt of a page stays open.
  ask("b");
  for (int i = 0; i < 3; ++i) pool->finish_last();
  CHECK(answered == "ab");
  while (!pool->held.empty()) pool->finish_last();
  CHECK(std::ranges::count(answered, 'a') == 50);
}

TEST_CASE("counts leave a connection to pages, and waiting queries are limited") {
  const auto pool = std::make_shared<HeldPool>();
  const storage::Options options{.index_pool = pool};
  FakeClock clock;
  IndexRequests requests(options, clock);
  std::vector<Result<IndexPage>> results;
  const auto keep = [&](Result<IndexPage> page) { results.push_back(std::move(page)); };
  for (std::size_t i = 0; i < IndexRequests::kMaxWaiting + 2; ++i)
    requests.query({.kind = "a", .output = Output::count}, keep);
  CHECK(pool->held.size() == 1);
  check_error(results.at(0), ErrorCode::state_unavailable, "queries are waiting");

  requests.query({"a"}, keep);
  REQUIRE(pool->held.size() == 2);
  pool->finish_last();
  CHECK(results.at(1).has_value());

  clock.advance(options.timeout + 1s);
  while (!pool->held.empty()) pool->finish_last();
  CHECK(results.size() == IndexRequests::kMaxWaiting + 3);
  CHECK(results.at(2).has_value());
  check_error(results.back(), ErrorCode::request_timeout, "has waited");
}

}  // namespace
}  // namespace engine_test
