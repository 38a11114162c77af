#include "goakt/cluster/members/first_search.h"

#include "goakt/cluster/timing.h"

#include <doctest/doctest.h>

#include <chrono>

namespace first_search_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

constexpr TimePoint kStart{1h};

TEST_CASE("a node without seeds searches until the discovery has reported") {
  const JoinPolicy seeds({}, 1);
  FirstSearch search(/*expects_seeds=*/true);
  CHECK_FALSE(search.is_over(kStart, seeds, {}));
  search.on_seeds();
  CHECK(search.is_over(kStart, seeds, {}));
  search.end();
  CHECK_FALSE(search.is_over(kStart, seeds, {}));
}

TEST_CASE("a lone node tries an absent seed only once if that seed would find it") {
  JoinPolicy seeds({"absent"}, 1);
  FirstSearch mutual(/*expects_seeds=*/false, /*has_mutual_seeds=*/true);
  FirstSearch other(/*expects_seeds=*/false);
  REQUIRE(seeds.take_due(kStart).size() == 1);
  CHECK_FALSE(mutual.is_over(kStart, seeds, {}));
  seeds.contacted(kStart, "absent", /*responded=*/false);
  CHECK(mutual.is_over(kStart, seeds, {}));
  CHECK_FALSE(other.is_over(kStart, seeds, {}));
}

TEST_CASE("a node that has found others waits only briefly for a silent seed") {
  const JoinPolicy seeds({"silent"}, 1);
  FirstSearch search(/*expects_seeds=*/false);
  CHECK_FALSE(search.is_over(kStart, seeds, {.has_peers = true}));
  SUBCASE("the others are starting") {
    CHECK(search.wakeup() == kStart + kSeedGrace);
    CHECK(search.is_over(kStart + kSeedGrace, seeds, {.has_peers = true}));
  }
  SUBCASE("they are running") {
    search.on_running_cluster(kStart);
    CHECK(search.is_over(kStart, seeds, {.has_peers = true}));
  }
  SUBCASE("links to them are broken") {
    CHECK_FALSE(search.is_over(kStart + 1h, seeds, {.has_peers = true, .has_obstacle = true}));
    CHECK_FALSE(search.wakeup().has_value());
  }
}

}  // namespace first_search_test
