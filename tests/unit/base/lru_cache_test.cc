#include "goakt/base/lru_cache.h"

#include <doctest/doctest.h>

#include <string>

namespace lru_cache_test {

using namespace goakt;

TEST_CASE("a full cache keeps the names that are used") {
  LruCache<std::string> cache(1'000, Limit::name_cache);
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
  LruCache<int> cache(1'000, Limit::name_cache);
  for (int i = 0; i < 1'000; ++i) cache.insert(std::to_string(i), i);
  cache.insert("7", 7);
  int found = 0;
  for (int round = 0; round < 2; ++round)
    for (int i = 0; i < 1'000; ++i) found += cache.find(std::to_string(i)) != nullptr ? 1 : 0;
  CHECK(found == 2'000);
}

TEST_CASE("find renews an item of a cache, and peek does not") {
  LruCache<int> cache;
  CHECK(cache.oldest() == nullptr);
  for (const int i : {1, 2, 3}) cache.insert(std::to_string(i), i);
  CHECK(*cache.peek("1") == 1);
  CHECK(cache.oldest()->key == "1");
  CHECK(*cache.find("1") == 1);
  CHECK(cache.oldest()->key == "2");
  CHECK(cache.oldest([](int value) { return value != 2; })->key == "3");
}

}  // namespace lru_cache_test
