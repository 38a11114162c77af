#include "goakt/cluster/lease/missing_datacenters.h"

#include <doctest/doctest.h>

#include <chrono>

namespace missing_datacenters_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

const LeaseStatus kServing{
    .state = LeaseState::listed, .role = StoreRole::serving, .silent_datacenters = {"nyc"}};

TEST_CASE("a returning datacenter waits for a missing one, from when it could serve") {
  MissingDatacenters missing(30s);
  missing.observe(TimePoint(0s), {.silent_datacenters = {"nyc"}}, {});
  missing.observe(TimePoint(100s), kServing, {});
  missing.observe(TimePoint(129s), kServing, {});
  REQUIRE(missing.are_awaited());

  SUBCASE("until the time is up, and then keeps reporting it") {
    missing.observe(TimePoint(130s), kServing, {});
    CHECK(missing.names().contains("nyc"));
  }
  SUBCASE("until the control plane lists it, which need not last") {
    missing.observe(TimePoint(129s), kServing, {"nyc"});
    missing.observe(TimePoint(129s), kServing, {});
    CHECK(missing.names().empty());
  }
  SUBCASE("until an operator forgets it") {
    missing.forget("nyc");
    missing.observe(TimePoint(129s), kServing, {});
    CHECK(missing.forgotten().contains("nyc"));
  }
  CHECK_FALSE(missing.are_awaited());
}

TEST_CASE("a standby does not wait for the datacenter from which it takes the store") {
  MissingDatacenters missing(30s);
  missing.observe(TimePoint(0s), {.state = LeaseState::foreign, .role = StoreRole::standby}, {});
  missing.observe(TimePoint(1s), kServing, {});
  CHECK_FALSE(missing.are_awaited());
}

}  // namespace missing_datacenters_test
