#include "goakt/durable/query/backfill_host.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/testkit/memory_engine.h"
#include "tests/unit/durable/queried.h"
#include "tests/unit/durable/stores.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace backfill_test {

using namespace std::chrono_literals;
using namespace goakt;
using namespace queried;

// What an operator would see, and decide.
struct Console final : BackfillHost {
  struct Shown final : BackfillOperation {
    explicit Shown(Console& its_console) : console(its_console) {}

    void set_estimate(std::int64_t grains) override { console.estimate = grains; }

    void on_written(std::int64_t grains) override { console.written += grains; }

    void on_failed(const std::string& id, const Error&) override { console.failed += id; }

    bool is_cancelled() const override { return console.cancels; }

    void finish(const Status&) override { ++console.finished; }

    Console& console;
  };

  bool is_responsible(std::string_view) const override { return is_coordinator; }

  std::unique_ptr<BackfillOperation> begin(const BackfillPlan& plan) override {
    plans.push_back(plan);
    return std::make_unique<Shown>(*this);
  }

  bool is_coordinator = true;
  bool cancels = false;
  std::vector<BackfillPlan> plans;
  std::int64_t estimate = 0, written = 0, finished = 0;
  std::string failed;
};

// A node with one version of the class.
template <class A>
struct Version {
  explicit Version(const std::shared_ptr<storage::Engine>& engine)
      : kit(1, {.state = {.engine = engine}}) {
    set_backfill_host(kit.system(), console);
    kit.register_grain<A>();
  }

  void check_incomplete(const Query& query) {
    check_fails(kit.system().template query<Shelf>(query), ErrorCode::index_incomplete,
                "of shelf is incomplete");
  }

  IndexStatus status() { return index_status(kit.system()).at(0); }

  const std::shared_ptr<Console> console = std::make_shared<Console>();
  TestKit kit;
};

struct Update {
  void put_old(int count) {
    for (int i = 0; i < count; ++i) put(old.kit, std::to_string(i), item_of("text: 'x'"));
  }

  const std::shared_ptr<storage::Engine> engine = storage::open_memory();
  Version<Shelf> old{engine};
  Version<IndexedShelf> next{engine};
  Console& console = *next.console;
  const Query query = where("text", "x");
};

TEST_CASE_FIXTURE(Update, "a backfill starts by itself, and fences and activates nothing") {
  put_old(600);
  next.check_incomplete(query);
  CHECK(next.kit.system().count<Shelf>(Query()).value_or(0) == 600);
  next.kit.run_until([&] { return console.written > 0; });
  next.check_incomplete(query);
  CHECK(!next.status().is_complete);

  // The old node writes behind the backfill.
  put(old.kit, "0", item_of("text: 'y'"));
  next.kit.advance(3s);
  CHECK(next.kit.system().count<Shelf>(query).value_or(0) == 599);
  CHECK(names_of(next.kit, where("text", "y")) == "0");

  // As long as it goes on writing, the operation is the same.
  for (int i = 1; i <= 10; ++i) {
    put(old.kit, std::to_string(i), item_of("text: 'z'"));
    next.kit.advance(2s);
  }
  next.kit.advance(10s);
  CHECK(console.plans.size() == 1);
  CHECK(console.finished == 1);
  CHECK(console.estimate == 600);
  CHECK(console.written == 611);
  CHECK(next.status().is_complete);
  CHECK(!next.kit.is_active(GrainOf<Shelf>("1")));
}

TEST_CASE_FIXTURE(Update, "a backfill waits after a cancellation, and for its turn") {
  put_old(600);
  next.kit.run_until([&] { return console.written > 0; });
  SUBCASE("cancelled") {
    console.cancels = true;
    next.kit.advance(1s);
    console.cancels = false;
    next.kit.advance(9min);
    CHECK(next.status().obstacle.find("cancelled") != std::string::npos);
  }
  SUBCASE("another member is responsible") {
    console.is_coordinator = false;
    next.kit.advance(9min);
    console.is_coordinator = true;
  }
  CHECK(console.written == 250);
  next.check_incomplete(query);
  next.kit.advance(2min);
  CHECK(console.written == 600);
  CHECK(next.status().obstacle.empty());
}

TEST_CASE_FIXTURE(Update, "a state of an older type is indexed and returned as upgraded") {
  google::protobuf::StringValue text;
  text.set_value("x");
  next.kit.store_state(GrainOf<Shelf>("a"), text);
  CHECK(next.kit.query<Shelf>(Query(query).with_states()).items.at(0).state.text() == "x");
  CHECK((*engine->connect()->get_actor("Shelf/a"))->state.type == text.GetTypeName());
}

// An argument of a constructor that knows which of its copies exist.
struct Argument {
  Argument() { alive.insert(this); }

  Argument(const Argument&) : Argument() {}

  ~Argument() { alive.erase(this); }

  static inline std::set<const Argument*> alive;
};

struct ShelfWithArgument : IndexedShelf {
  explicit ShelfWithArgument(const Argument& kept) : argument(&kept) {}

  Result<Item> upgrade(std::string_view, std::string_view) override {
    return item_of(Argument::alive.contains(argument) ? "text: 'alive'" : "text: 'destroyed'");
  }

  const Argument* const argument;
};

TEST_CASE("the arguments of a constructor outlive the object that upgrades a state for an index") {
  TestKit kit(1, {.state = {.engine = storage::open_memory()}});
  kit.register_grain<ShelfWithArgument>({}, Argument());
  kit.store_state(GrainOf<Shelf>("a"), google::protobuf::StringValue());
  CHECK(names_of(kit, where("text", "alive")) == "a");
}

TEST_CASE("a backfill that makes no progress names the row at which it stands") {
  engine_test::SqliteStore store;
  Version<IndexedShelf> node(store.open({}));
  put(node.kit, "a", item_of("text: 'x'"));
  // The backfill skips the row, as it does in PostgreSQL while the row is locked.
  store.sql(
      "UPDATE actors SET stamp = ''; "
      "CREATE TRIGGER locked BEFORE UPDATE OF stamp ON actors BEGIN SELECT RAISE(IGNORE); END");
  node.kit.advance(110s);
  CHECK(node.status().obstacle.empty());
  node.kit.advance(20s);
  CHECK(node.status().obstacle.find("Shelf/a may be locked") != std::string::npos);

  store.sql("DROP TRIGGER locked");
  node.kit.advance(5s);
  CHECK(node.status().is_complete);
  CHECK(node.status().obstacle.empty());
}

TEST_CASE_FIXTURE(Update, "a state that cannot be read is reported once, until it is repaired") {
  put_old(2);
  next.kit.store_state(GrainOf<Shelf>("a"), google::protobuf::Int32Value());
  next.kit.advance(1min);
  next.check_incomplete(query);
  check_fails(next.kit.system().query<Shelf>(Query().with_states()), ErrorCode::state_unreadable,
              "Shelf/a");
  CHECK(console.plans.size() == 1);
  CHECK(console.failed == "Shelf/a");
  CHECK(next.status().obstacle.starts_with("Shelf/a cannot be indexed"));

  next.kit.store_state(GrainOf<Shelf>("a"), item_of("text: 'x'"));
  CHECK(names_of(next.kit, query) == "0 1 a");
  next.kit.advance(5s);
  CHECK(next.status().obstacle.empty());
}

TEST_CASE_FIXTURE(Update,
                  "a grain that already has too many values for a new index keeps working") {
  put(old.kit, "a", item_with_tags(1'001));
  CHECK(names_of(next.kit, where("text", "")) == "a");
  put(next.kit, "a", item_with_tags(1'002));
  next.kit.advance(1min);
  next.check_incomplete(where("tags", 1));
  CHECK(next.status().obstacle.find("\"tags\" has more than 1000") != std::string::npos);
  put(next.kit, "a", item_with_tags(2));
  CHECK(names_of(next.kit, where("tags", 1)) == "a");
}

TEST_CASE_FIXTURE(Update, "the entries of removed indexes are cleaned up after a while") {
  put(next.kit, "a", item_of("text: 'x'"));
  const auto has_entries = [&] {
    return !engine->connect()
                ->list_stale({.kind = "Shelf", .fields = {}, .is_exact = true})
                ->empty();
  };
  old.kit.advance(9min);
  CHECK(has_entries());
  old.kit.advance(2min);
  CHECK(!has_entries());
  CHECK(old.console->plans.at(0).is_cleanup);
  CHECK(old.status().is_complete);
}

}  // namespace backfill_test
