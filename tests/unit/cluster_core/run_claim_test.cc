#include "goakt/cluster/names/run_claim.h"

#include <doctest/doctest.h>

#include <chrono>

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

}  // namespace run_claim_test
