#include "goakt/cluster/names/run_claim.h"

#include "goakt/cluster/names/run_claimer.h"
#include "tests/unit/cluster/core/memory_store.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace run_claim_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

TEST_CASE("the claim of a run is that of GoAkt") {
  const std::chrono::sys_seconds time(1'700'000'000s);
  const RunClaim claim("nightly", time, 1h);
  CHECK(claim.key == "schedule-fire::nightly@1700000000000000000");
  CHECK(claim.ttl == 1h);
  CHECK_FALSE(claim.is_too_late(time + 1h));
  CHECK(claim.is_too_late(time + 1h + 1ns));
  CHECK(RunClaim("often", time, 1s).ttl == 1min);
  CHECK(RunClaim("rarely", time, 24h * 7).ttl == 24h);
}

TEST_CASE("few claims are in flight, and the others wait in a bounded queue") {
  FakeClock clock;
  MemoryStore store(clock);
  // The results of the store arrive as these tasks.
  std::vector<std::function<void()>> tasks;
  RunClaimer claimer(
      store, clock, [&](Duration, std::function<void()> task) { tasks.push_back(std::move(task)); },
      Logger());
  std::size_t own = 0;
  const auto claim = [&](std::size_t count) {
    const auto now = std::chrono::floor<std::chrono::seconds>(clock.wall());
    for (std::size_t i = 0; i < count; ++i)
      claimer.claim(RunClaim(std::to_string(i % 100), now, 1min),
                    [&](bool is_own) { own += is_own; });
  };

  claim(200);
  CHECK(claimer.waiting() == 200 - RunClaimer::kMaxInFlight);
  while (!tasks.empty()) {
    CHECK(tasks.size() <= RunClaimer::kMaxInFlight);
    for (const auto& task : std::exchange(tasks, {})) task();
  }
  CHECK(own == 100);
  CHECK(claimer.skipped() == 0);

  claim(RunClaimer::kMaxInFlight + RunClaimer::kMaxWaiting + 1);
  CHECK(claimer.waiting() == RunClaimer::kMaxWaiting);
  CHECK(claimer.skipped() == 1);
}

}  // namespace run_claim_test
