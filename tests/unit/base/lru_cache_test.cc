#include "goakt/base/lru_cache.h"

#include <doctest/doctest.h>

#include <string>

namespace name_cache_test {

using namespace goakt::cluster;

TEST_CASE("a full cache keeps the names that are used") {
  NameCache<std::string> cache(1'000);
  cache.insert("used", "node");
  for (int i = 0; i < 10'000; ++i) {
    cache.insert(std::to_string(i), {});
    if (i % 100 == 0) REQUIRE(cache.find("used") != nullptr);
    REQUIRE(cache.size() <= 1'000);
  }
  CHECK(*cache.find("used") == "node");
  CHECK(cache.find("9999") != nullptr);
  CHECK(cache.find("0") == nullptr);
  cache.erase("used");
  CHECK(cache.find("used") == nullptr);
}

TEST_CASE("a cache keeps as many names as its capacity says") {
  NameCache<int> cache(1'000);
  for (int i = 0; i < 1'000; ++i) cache.insert(std::to_string(i), i);
  cache.insert("7", 7);
  int found = 0;
  for (int round = 0; round < 2; ++round)
    for (int i = 0; i < 1'000; ++i) found += cache.find(std::to_string(i)) != nullptr ? 1 : 0;
  CHECK(found == 2'000);
}

}  // namespace name_cache_test
