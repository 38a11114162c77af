#include "goakt/actor/internal/dispatch/pace.h"

#include <doctest/doctest.h>

#include <algorithm>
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

// A worker whose next event always arrives after the same time.
struct Waiter {
  // Waits that often, and returns the share of the waits that have begun with a busy poll. A poll
  // takes at least `yield`, the time for which other threads keep the CPU.
  double wait(int count, goakt::Duration gap, goakt::Duration yield = {}) {
    int polls = 0;
    for (int i = 0; i < count; ++i) {
      pace.on_sleep(now);
      goakt::Duration took{};
      if (pace.should_busy_poll(now)) {
        ++polls;
        took = std::max(yield, std::min<goakt::Duration>(gap, Pace::kBusyPoll + 1us));
        pace.on_busy_poll(now, now + took);
      }
      now += std::max(gap, took);
    }
    return static_cast<double>(polls) / count;
  }

  Pace pace;
  goakt::TimePoint now{};
};

TEST_CASE_FIXTURE(Waiter, "a worker polls before it blocks only while events follow at once") {
  CHECK(wait(1'000, 1ms) == 0);
  CHECK(wait(10'000, 20us) > 0.99);
  CHECK(wait(100'000, 100us) < 0.01);
  wait(1'000, 20us);
  CHECK(wait(10'000, 20us) == 1);
}

TEST_CASE_FIXTURE(Waiter,
                  "a worker that loses its CPU in busy polls pauses them, but not for good") {
  const goakt::TimePoint begin = now;
  constexpr int kWaits = 500'000;
  const double polls = wait(kWaits, 20us, 4ms) * kWaits;
  CHECK(polls * 4ms / (now - begin) < 0.01);

  pace.on_busy_poll(now, now + 1h);  // The process was stopped.
  now += 1h + Pace::kLongestPause;
  CHECK(wait(10'000, 20us) > 0.99);
}

}  // namespace pace_test
