#include "goakt/cluster/names/name_cache.h"

#include <doctest/doctest.h>

#include <string>

namespace name_cache_test {

using namespace goakt::cluster;

TEST_CASE("a full cache keeps the names that are used") {
  NameCache cache(1'000);
  cache.insert("used", {.address = {}, .owner = "node"});
  for (int i = 0; i < 10'000; ++i) {
    cache.insert(std::to_string(i), {});
    if (i % 100 == 0) REQUIRE(cache.find("used") != nullptr);
    REQUIRE(cache.size() <= 1'002);
  }
  CHECK(cache.find("used")->owner == "node");
  CHECK(cache.find("9999") != nullptr);
  CHECK(cache.find("0") == nullptr);
  cache.erase_if([](const auto& entry) { return entry.owner == "node"; });
  CHECK(cache.find("used") == nullptr);
}

}  // namespace name_cache_test
