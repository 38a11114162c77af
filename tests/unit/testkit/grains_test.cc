#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace testkit_grains_test {

using namespace std::chrono_literals;
using goakt::ErrorCode;
using goakt::GrainId;
using goakt::GrainOf;
using goakt::TestFailure;
using goakt::TestKit;

struct Next {};

struct Throw {};

class Tally final : public goakt::Actor {
  int next(const Next&) { return ++count_; }

  int fail(const Throw&) { throw std::runtime_error("thrown"); }

  int count_;

 public:
  explicit Tally(int first) : count_(first) {}

  goakt::Status pre_start(goakt::Context& context) override {
    if (context.grain().name() == "broken") return goakt::fail("test.Broken", "it is broken");
    return {};
  }

  static constexpr std::string_view kind = "tally";
  static constexpr auto handles = goakt::handlers(&Tally::next, &Tally::fail);
};

class Sequence final : public goakt::Durable<google::protobuf::Int64Value> {
  std::int64_t next(const Next&) {
    change().set_value(state().value() + 1);
    ++handled_;
    return state().value();
  }

  int& handled_;

 public:
  explicit Sequence(int* handled) : handled_(*handled) {}

  static constexpr std::string_view kind = "sequence";
  static constexpr auto handles = goakt::handlers(&Sequence::next);
};

TEST_CASE("the kit calls a grain and deactivates it") {
  goakt::with_seeds(20, [](TestKit& kit) {
    kit.register_grain<Tally>({.deactivate_after = 1min}, 10);
    const GrainOf<Tally> tally("ada@example.com");
    kit.deactivate(tally);
    CHECK(!kit.is_active(tally));
    kit.tell(tally, Next{});
    CHECK(kit.ask(tally, Next{}) == 12);
    CHECK(kit.is_active(tally));

    kit.tell(tally, Next{});
    kit.deactivate(tally);
    kit.run();
    CHECK(!kit.is_active(tally));
    CHECK(kit.ask<int>(GrainId("tally/ada@example.com"), Next{}) == 11);
    kit.advance(2min);
    CHECK(!kit.is_active(tally));
  });
}

TEST_CASE("the failure of a grain fails the test unless it is expected of that grain") {
  TestKit kit;
  kit.register_grain<Tally>({}, 0);
  const GrainOf<Tally> one("a b"), other("other"), broken("broken");
  CHECK(kit.ask_error(broken, Next{}).is(ErrorCode::grain_activation_failure));
  CHECK(kit.ask_error(one, Throw{}).message().find("thrown") != std::string::npos);
  kit.tell(one, Throw{});
  kit.expect_failure(one);
  kit.tell(one, Throw{});
  CHECK_THROWS_WITH_AS(kit.expect_failure(other),
                       doctest::Contains("actor \"grain/tally/a b\" has failed"), TestFailure);
}

TEST_CASE("the kit says what it cannot do with a grain") {
  TestKit kit;
  const GrainOf<Tally> tally("a");
  CHECK(kit.ask_error(tally, Next{}).is(ErrorCode::grain_not_registered));
  CHECK_THROWS_WITH_AS(kit.tell(tally, Next{}), doctest::Contains("to \"grain/tally/a\""),
                       TestFailure);
  kit.register_grain<Tally>({}, 0);
  CHECK_THROWS_WITH_AS(kit.register_grain<Tally>({}, 0), doctest::Contains("registered already"),
                       TestFailure);
  CHECK(kit.ask(tally, Next{}) == 1);
  CHECK_THROWS_WITH_AS(kit.crash(tally), doctest::Contains("not an active durable grain"),
                       TestFailure);
}

TEST_CASE("a durable grain that crashes fails its open ask and keeps what it has committed") {
  int handled = 0;
  TestKit kit;
  kit.register_grain<Sequence>({}, &handled);
  const GrainOf<Sequence> sequence("a/b");
  CHECK(kit.ask(sequence, Next{}) == 1);
  auto open = kit.begin_ask(sequence, Next{});
  kit.run_until([&] { return handled == 2; });
  kit.crash(sequence);
  CHECK(open.error().is(ErrorCode::state_outcome_unknown));
  CHECK(kit.ask(sequence, Next{}) >= 2);
}

}  // namespace testkit_grains_test
