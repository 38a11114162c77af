#include "goakt/actor/internal/dispatch/pace.h"

#include <doctest/doctest.h>

#include <chrono>

namespace pace_test {

using goakt::internal::Pace;
using namespace std::chrono_literals;

TEST_CASE("a worker spins only while it sleeps often, or its spins find work") {
  Pace pace;
  goakt::TimePoint now{};
  for (int call = 0; call < 100; ++call) {
    now += 5ms;
    for (int step = 0; step < 4; ++step) pace.on_sleep(now += 50us);
    REQUIRE_FALSE(pace.should_spin());
  }
  for (int call = 0; call < 1'000; ++call) pace.on_sleep(now += 100us);
  CHECK_FALSE(pace.is_light());
  CHECK(pace.should_spin());

  for (int call = 0; call < 1'000; ++call) pace.on_spin(true);
  pace.on_sleep(now += 5ms);
  CHECK(pace.is_light());
  for (int miss = 0; miss < Pace::kBurst; ++miss) {
    CHECK(pace.should_spin());
    pace.on_spin(false);
  }
  CHECK_FALSE(pace.should_spin());
}

}  // namespace pace_test
