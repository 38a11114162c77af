// How the SQL engines apply the marks of a node.

#include "goakt/durable/storage/marks/known_commits.h"
#include "tests/unit/durable/stores.h"

#include <doctest/doctest.h>

#include <memory>

namespace engine_marks_test {
namespace {

using namespace engine_test;

// Lets the node learn of a successor, which has all commits of the present server and one more.
void fail_over(KnownCommits& known) {
  const Marks marks = known.marks();
  StoreHistory successor{.server = known.status().server + 2, .generation = marks.generation};
  successor.marks = marks.counters;
  successor.marks.push_back({.server = successor.server, .commits = 1});
  successor.latest = successor.server;
  REQUIRE(known.examine(known.store(), [&] { return successor; }));
  known.choose(successor.server);
  REQUIRE(known.fitness() == Fitness::complete);
}

void check_tool_on_former_primary(TestStore& store) {
  KnownCommits known;
  EngineOptions options = kPatient;
  options.known_commits = &known;
  const std::shared_ptr<Engine> engine = store.open(options);
  const std::unique_ptr<Connection> tool = engine->connect({});
  Writer row(*tool, "cart/1");
  row.write("first");

  fail_over(known);
  const Save late = row.next({}, Value{"test.State", "second"});
  check_error(row.try_save(late), ErrorCode::state_unavailable,
              "lacks at least 1 acknowledged commit");
  const auto stored = value_of(tool->get_actor("cart/1"));
  REQUIRE(stored);
  CHECK(stored->state.bytes == "first");
}

TEST_CASE("marks: a tool commits nothing to a former primary while the node uses its successor") {
  SUBCASE("SQLite") {
    SqliteStore store;
    check_tool_on_former_primary(store);
  }
  SUBCASE("PostgreSQL") {
    if (!PostgresStore::is_installed()) return;
    PostgresStore store;
    check_tool_on_former_primary(store);
  }
}

}  // namespace
}  // namespace engine_marks_test
