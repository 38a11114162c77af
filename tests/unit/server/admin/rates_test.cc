#include "goakt/server/admin/resources/rates.h"

#include "goakt/node/operations/lookup.h"
#include "tests/unit/server/admin/running_node.h"

#include <doctest/doctest.h>

#include <chrono>

namespace rates_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

TEST_CASE("an actor's rate covers the time since the last sample, with a minimum interval") {
  Running running;
  running.spawn("a");
  const Pid pid = *operations::find_here(running.node().local(), "a");
  const auto handle = [&](int count) {
    for (int i = 0; i < count; ++i)
      REQUIRE(pid.ask<google::protobuf::StringValue>(google::protobuf::StringValue(), 10s));
  };
  Rates rates;
  const auto start = Rates::Clock::now();
  handle(10);
  // Without an earlier sample: the mean since its start.
  const auto first = *rates.of(pid, start);
  CHECK(first.per_second == doctest::Approx(10 / first.window_seconds));
  handle(30);
  CHECK(rates.of(pid, start + 100ms)->per_second == first.per_second);
  const auto second = *rates.of(pid, start + 2s);
  CHECK(second.per_second == doctest::Approx(15));
  CHECK(second.window_seconds == doctest::Approx(2));
  CHECK(rates.of(pid, start + 4s)->per_second == 0);
  // Neither an old sample nor the time since a restart says anything about the present.
  REQUIRE(pid.restart_blocking());
  handle(5);
  CHECK_FALSE(rates.of(pid, start + 10s));
  handle(2);
  CHECK(rates.of(pid, start + 10s + Rates::kFirstWindow)->per_second == doctest::Approx(10));
}

}  // namespace rates_test
