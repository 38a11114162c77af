#include "goakt/cluster/placement/planner.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace grain_plan_test {

using namespace goakt;
using namespace goakt::cluster;

using Counts = std::vector<std::uint64_t>;

// The members 0, 1, ... with grains of the durable kind "cart".
struct Fleet {
  void set(const Counts& counts) {
    hosts.clear();
    for (const std::uint64_t count : counts) {
      Host one;
      one.id = MemberId(std::to_string(hosts.size()));
      one.status = {.id = one.id, .sequence = 1, .grain_kinds = {"cart"}};
      one.grain_loads = {{.kind = "cart", .active = count, .is_durable = true}};
      hosts.push_back(one);
    }
  }

  MemberStatus& status(std::size_t member) { return hosts[member].status; }

  Plan balance(const RebalanceOptions& options = {}, std::uint64_t min_moves = 1) const {
    return plan({.balance = Balance{options, min_moves}}, rules, {hosts});
  }

  // Returns the numbers of grains after the moves of a plan.
  Counts after(const RebalanceOptions& options = {}, std::uint64_t min_moves = 1) const {
    Counts counts;
    for (const Host& host : hosts) counts.push_back(host.grain_loads[0].active);
    for (const GrainTransfer& move : balance(options, min_moves).transfers) {
      std::uint64_t& source = counts[std::stoul(move.from.id.text())];
      source -= move.request.count;
      counts[std::stoul(move.request.target)] += move.request.count;
      CHECK(source >= move.request.keep);
    }
    return counts;
  }

  std::vector<Host> hosts;
  PlacementRules rules;
};

TEST_CASE_FIXTURE(Fleet, "one plan gives each member its share of the grains, for good") {
  set({0, 0, 301});
  CHECK(after() == Counts{100, 100, 101});
  set({11, 11, 11, 11, 11, 11, 11, 11, 11, 2});
  CHECK(after() == Counts{10, 10, 10, 10, 10, 10, 10, 10, 11, 10});
  for (std::uint64_t code = 0; code < 1'000; ++code) {
    set({code % 10, code / 10 % 10, code / 100});
    set(after({.tolerance = 0}));
    CHECK(balance({.tolerance = 0}).transfers.empty());
  }
}

TEST_CASE_FIXTURE(Fleet, "a small imbalance of grains is left as it is") {
  set({96, 100, 104});
  CHECK(after() == Counts{96, 100, 104});
  CHECK(after({.tolerance = 5}) == Counts{100, 100, 100});
  CHECK(after({.tolerance = 5}, 8) == Counts{96, 100, 104});
  CHECK(after({.max_moves = 3, .tolerance = 5}) == Counts{99, 100, 101});
}

TEST_CASE_FIXTURE(Fleet, "many small kinds of grains add up to a plan") {
  set({0, 0, 6});
  CHECK(count_grains(balance({}, 8).transfers) == 0);
  for (Host& host : hosts) {
    host.status.grain_kinds.emplace_back("list");
    host.grain_loads.push_back(
        {.kind = "list", .active = host.grain_loads[0].active, .is_durable = true});
  }
  CHECK(count_grains(balance({}, 8).transfers) == 8);
}

TEST_CASE_FIXTURE(Fleet, "the shares of grains follow weights, rules and the states of members") {
  set({0, 0, 300});
  SUBCASE("weight") {
    status(0).weight = 400;
    CHECK(after() == Counts{200, 50, 50});
  }
  SUBCASE("policy") {
    rules.policies["cart"].exclude = {"2"};
    CHECK(after() == Counts{150, 150, 0});
    set({0, 0, 2});
    CHECK(after({}, 8) == Counts{1, 1, 0});
  }
  SUBCASE("cordon") {
    status(0).state = NodeState::cordoned;
    CHECK(after() == Counts{0, 150, 150});
  }
  SUBCASE("kind or role") {
    status(0).grain_kinds.clear();
    CHECK(after() == Counts{0, 150, 150});
  }
  SUBCASE("impairments") {
    status(0).lacks_database = true;
    CHECK(after() == Counts{0, 150, 150});
    status(1).is_overloaded = true;
    CHECK(after() == Counts{0, 0, 300});
  }
}

TEST_CASE_FIXTURE(Fleet, "a canary gets only its share of the grains, and gives none back") {
  for (const Counts& before : {Counts{150, 150, 0}, Counts{0, 0, 300}}) {
    set(before);
    status(0).app_version = status(1).app_version = "1.9";
    status(2).app_version = "1.10";
    CHECK(after() == (before[2] == 0 ? Counts{100, 100, 100} : before));
  }
}

TEST_CASE_FIXTURE(Fleet, "grains that would lose their state move only if their kind is named") {
  set({0, 10});
  hosts[1].grain_loads[0].needs_consent = true;
  CHECK(after() == Counts{0, 10});
  CHECK(balance().staying_grains.size() == 1);
  CHECK(after({.kind = "other"}) == Counts{0, 10});
  CHECK(after({.kind = "Cart"}) == Counts{5, 5});
  hosts[1].grain_loads[0].is_movable = false;
  CHECK(after({.kind = "Cart"}) == Counts{0, 10});
}

}  // namespace grain_plan_test
