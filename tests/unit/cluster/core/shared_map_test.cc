#include "goakt/cluster/records/shared_map.h"

#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shared_map_test {

using goakt::SharedMap;
using Model = std::map<std::string, int>;

TEST_CASE("a shared map behaves as a std::map, and its copies stay as they were") {
  goakt::Rng random(7);
  SharedMap<int> map;
  Model model;
  std::vector<std::pair<SharedMap<int>, Model>> copies;
  for (int step = 0; step < 2'000; ++step) {
    const std::string key = std::to_string(random.below(100));
    if (random.below(3) == 0)
      REQUIRE(map.erase(key) == model.erase(key));
    else
      map[key] = model[key] = step;
    if (step % 100 == 0) copies.emplace_back(map, model);
  }
  for (const auto& [copy, expected] : copies) {
    CHECK(copy.size() == expected.size());
    CHECK(std::equal(copy.begin(), copy.end(), expected.begin(), expected.end()));
    Model followed = expected;
    map.for_each_change(copy, [&](const std::string& key, const int* before, const int* after) {
      CHECK((before != nullptr) == followed.contains(key));
      followed.erase(key);
      if (after != nullptr) followed[key] = *after;
    });
    CHECK((followed == model));
    CHECK((copy == map) == (expected == model));
  }
}

TEST_CASE("a comparison of two shared maps visits only what was written or erased") {
  SharedMap<int> before;
  for (int i = 0; i < 5'000; ++i) before[std::to_string(i)] = i;
  SharedMap<int> after = before;
  after["17"] = 17;
  after["new"] = 1;
  after.erase("4000");
  after.erase("missing");
  std::vector<std::string> keys;
  after.for_each_change(
      before, [&](const std::string& key, const int*, const int*) { keys.push_back(key); });
  CHECK((keys == std::vector<std::string>{"17", "4000", "new"}));
}

}  // namespace shared_map_test
