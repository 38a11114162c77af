#include "goakt/actor/grains/grain_access.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/memory_engine.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <memory>
#include <string>

struct WakeUp {};

namespace durable_grains_test {

using namespace std::chrono_literals;
using namespace goakt;
using google::protobuf::Int64Value;

Int64Value amount_of(std::int64_t value) {
  Int64Value amount;
  amount.set_value(value);
  return amount;
}

template <class T>
T must(Result<T> result) {
  if (!result) FAIL(result.error().message());
  return *std::move(result);
}

struct Give {
  std::string to;
};

struct Postpone {};

class Purse final : public Durable<Int64Value> {
  Int64Value add(const Int64Value& amount) {
    if (amount.value() != 0) change().set_value(state().value() + amount.value());
    added += amount.value();
    return state();
  }

  Status give(const Give& m) {
    send<Purse>(m.to, state());
    erase();
    return {};
  }

  Status postpone(const Postpone&) {
    remind(this, amount_of(7), 1min, "later");
    return {};
  }

 public:
  static inline std::int64_t added = 0;
  static constexpr std::string_view kind = "Purse";
  static constexpr auto handles = handlers(&Purse::add, &Purse::give, &Purse::postpone);
};

TEST_CASE("a durable grain keeps its state, and durable messages and reminders activate it") {
  with_seeds(20, [](TestKit& kit) {
    ActorSystem& system = kit.system();
    REQUIRE(system.register_grain<Purse>({.deactivate_after = 10s}));
    const GrainOf<Purse> ann("ann@example.com"), bob("bob / home");
    Purse::added = 0;
    CHECK(must(system.ask(ann, amount_of(5), 1s)).value() == 5);
    kit.advance(20s);
    CHECK(GrainAccess(system).count() == 0);

    REQUIRE(system.ask(ann, Give{bob.name()}, 1s));
    kit.run();  // without a poll
    CHECK(Purse::added == 10);
    REQUIRE(system.ask(bob, Postpone(), 1s));
    kit.advance(59s);
    CHECK(GrainAccess(system).count() == 0);
    kit.advance(2s);
    CHECK(Purse::added == 17);
    CHECK(must(system.ask(bob, amount_of(0), 1s)).value() == 12);
  });
}

TEST_CASE("a durable message to an id that no grain can have is not stored") {
  TestKit kit;
  kit.allow_failures();
  REQUIRE(kit.system().register_grain<Purse>());
  const auto given = kit.system().ask(GrainOf<Purse>("ann"), Give{std::string(245, 'x')}, 1s);
  CHECK(given.error().is(ErrorCode::invalid_grain_identity));
}

TEST_CASE("a message of an application may have the name of the runtime's wake-up") {
  CHECK(message_type<internal::WakeUp>().is_control);
  CHECK_FALSE(message_type<::WakeUp>().is_control);
}

TEST_CASE("a durable class cannot be registered under another kind") {
  TestKit kit;
  CHECK_FALSE(kit.system().register_grain<Purse>("wallet", {}));
}

// Release 1.2 has stored spawned actors under such ids.
TEST_CASE("a stored id has the kind as its class spells it, and the name without escapes") {
  const auto engine = storage::open_memory();
  TestKit kit(1, {.state = {.engine = engine}});
  kit.register_grain<Purse>();
  for (const std::string name : {"Ann", "x--a_5f", "a_b.c-d"}) {
    kit.ask(GrainId("purse", name), amount_of(1));
    CHECK(must(engine->connect()->get_actor("Purse/" + name)).has_value());
  }
}

TEST_CASE("a stored reminder fires in a new system in which nobody calls a grain") {
  const auto clock = std::make_shared<FakeClock>();
  const auto engine = storage::open_memory(clock);
  Purse::added = 0;
  {
    TestKit earlier(1, {.state = {.engine = engine}});
    earlier.register_grain<Purse>();
    earlier.ask(GrainOf<Purse>("ann"), Postpone());
  }
  clock->advance(2min);
  TestKit kit(1, {.state = {.engine = engine}});
  kit.register_grain<Purse>();
  kit.advance(1s);
  CHECK(Purse::added == 7);
}

}  // namespace durable_grains_test
