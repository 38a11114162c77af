#include "goakt/base/formats/json.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/placement/rule_check.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace zone_policy_test {

using namespace goakt;
using namespace goakt::cluster;

using Counts = std::vector<std::uint64_t>;
using Indexes = std::vector<std::size_t>;

// The members 0, 1, ... in the zones a, a, a, b and c, with actors of the kind "cart" and grains of
// the kind "list". One policy applies to both.
struct ZonedMembers {
  ZonedMembers() {
    for (const char* zone : {"a", "a", "a", "b", "c"}) {
      Host host;
      host.id = MemberId(std::to_string(hosts.size()));
      host.node.zone = zone;
      host.status = {.id = host.id, .sequence = 1, .grain_kinds = {"list"}};
      host.kinds = {"cart"};
      hosts.push_back(host);
    }
  }

  NodeChoice choose(const ChoiceOptions& options = {},
                    const PlacedActor& actor = {"x", "cart"}) const {
    return choose_node(actor, hosts, rules, options);
  }

  // Returns the numbers of actors after a rebalance.
  Counts actors_after(Counts counts) const {
    Inventory inventory{hosts};
    for (std::size_t i = 0; i < counts.size(); ++i)
      for (std::uint64_t k = 0; k < counts[i]; ++k)
        inventory.actors.push_back({std::to_string(inventory.actors.size()), "cart", hosts[i].id});
    for (const PlannedMove& move : plan({.balance = Balance{}}, rules, inventory).moves) {
      --counts[std::stoul(move.from.text())];
      ++counts[std::stoul(move.to.text())];
    }
    return counts;
  }

  Counts grains_after(Counts counts) const {
    Inventory inventory{hosts};
    for (std::size_t i = 0; i < counts.size(); ++i)
      inventory.hosts[i].grain_loads = {{.kind = "list", .active = counts[i], .is_durable = true}};
    for (const GrainTransfer& move : plan({.balance = Balance{}}, rules, inventory).transfers) {
      counts[std::stoul(move.from.id.text())] -= move.request.count;
      counts[std::stoul(move.request.target)] += move.request.count;
    }
    return counts;
  }

  std::vector<Host> hosts;
  PlacementRules rules;
  ZoneRules& zones = rules.policies[PlacementRules::kDefault].zones;
};

TEST_CASE_FIXTURE(ZonedMembers, "an excluded node zone is used only by work that must run") {
  zones.exclude = {"a", "c"};
  CHECK(choose().eligible == Indexes{3});
  CHECK(choose({.explains = true}).verdicts[4].reason == "the policy excludes the node zone c");
  CHECK(actors_after({1, 1, 0, 0, 1}) == Counts{0, 0, 0, 3, 0});
  CHECK(grains_after({5, 5, 0, 0, 5}) == Counts{0, 0, 0, 15, 0});
  hosts[3].responds = false;
  CHECK(choose().eligible.empty());
  CHECK(choose({UseExcluded::if_others_fail}).eligible.size() == 4);
}

TEST_CASE_FIXTURE(ZonedMembers, "a preferred node zone yields to pins, and to its own loss") {
  zones.prefer = {"b"};
  CHECK(choose().eligible == Indexes{3});
  const NodeChoice of_spawn = choose({.tries_all = true});
  CHECK(of_spawn.eligible == Indexes{3, 0, 1, 2, 4});
  CHECK(of_spawn.preferred == 1);
  CHECK(broken_preference({"x", "cart"}, hosts[0], rules).rule == BrokenPreference::Rule::zone);
  CHECK(!broken_preference({"x", "cart"}, hosts[3], rules));
  CHECK(actors_after({1, 1, 0, 0, 1}) == Counts{0, 0, 0, 3, 0});
  CHECK(grains_after({5, 5, 0, 0, 5}) == Counts{0, 0, 0, 15, 0});

  rules.pins["pinned"] = "4";
  CHECK(choose({}, {"pinned", "cart"}).best == 4);
  hosts[3].status.state = NodeState::cordoned;
  CHECK(choose().eligible == Indexes{0, 1, 2, 4});
  CHECK(actors_after({4, 0, 0, 0, 0}) == Counts{1, 1, 1, 0, 1});
}

TEST_CASE_FIXTURE(ZonedMembers, "a lost preferred node zone lets no drain use an excluded one") {
  for (Host& host : hosts) host.kinds = {"list"};
  zones = {.prefer = {"lost"}, .exclude = {"a"}};
  CHECK(check_drain_of_grains(hosts[3].id, hosts, rules).has_value());
  zones.exclude.emplace_back("c");
  CHECK_FALSE(check_drain_of_grains(hosts[3].id, hosts, rules).has_value());
}

TEST_CASE_FIXTURE(ZonedMembers, "new work is spread over node zones of any size") {
  zones.spreads = true;
  std::string in_turn;
  for (std::uint64_t turn = 0; turn < 6; ++turn)
    in_turn += hosts[choose({.zone_turn = turn}).best].node.zone;
  CHECK(in_turn == "abcabc");

  std::map<std::string, int> by_hash;
  for (int i = 0; i < 3'000; ++i)
    ++by_hash[hosts[choose({}, {"cart-" + std::to_string(i), "cart"}).best].node.zone];
  for (const char* zone : {"a", "b", "c"}) CHECK(by_hash[zone] > 900);
  CHECK(choose({.explains = true}).preferred == 5);
}

TEST_CASE_FIXTURE(ZonedMembers, "an actor of a spread kind moves within its node zone if it can") {
  zones.spreads = true;
  hosts[1].actors = hosts[2].actors = 100;
  std::set<std::string> from_a;
  std::set<std::string> from_b;
  for (int i = 0; i < 50; ++i) {
    const std::string name = std::to_string(i);
    from_a.insert(hosts[choose({}, {name, "cart", hosts[0].id}).best].node.zone);
    from_b.insert(hosts[choose({}, {name, "cart", hosts[3].id}).best].node.zone);
  }
  CHECK(from_a == std::set<std::string>{"a"});
  CHECK(from_b == std::set<std::string>{"a", "c"});
}

TEST_CASE_FIXTURE(ZonedMembers, "a rebalance levels the node zones, and then their members") {
  CHECK(actors_after({1, 1, 1, 0, 0}) == Counts{1, 1, 1, 0, 0});
  zones.spreads = true;
  CHECK(actors_after({1, 1, 1, 0, 0}) == Counts{0, 0, 1, 1, 1});
  CHECK(actors_after({9, 0, 0, 0, 0}) == Counts{1, 1, 1, 3, 3});
  CHECK(actors_after({0, 0, 0, 0, 9}) == Counts{1, 1, 1, 3, 3});
  CHECK(grains_after({18, 18, 18, 18, 18}) == Counts{10, 10, 10, 30, 30});
  CHECK(grains_after({10, 10, 10, 31, 29}) == Counts{10, 10, 10, 31, 29});
  hosts[0].status.weight = 400;
  hosts[4].status.weight = 0;
  CHECK(grains_after({0, 0, 0, 0, 120}) == Counts{40, 10, 10, 60, 0});
}

TEST_CASE_FIXTURE(ZonedMembers, "a new rule needs known node zones, and members that follow it") {
  zones = {.prefer = {"lost"}};
  CHECK_FALSE(check_zone_rules(zones, {}, hosts).has_value());
  CHECK_FALSE(check_zone_rules({.exclude = {"typo"}}, {}, hosts).has_value());
  CHECK(check_zone_rules({.prefer = {"lost"}, .exclude = {"b"}}, zones, hosts).has_value());
  for (Host& host : hosts) host.is_in_mixed_cluster = true;
  CHECK_FALSE(check_zone_rules({.spreads = true}, {}, hosts).has_value());
  CHECK(check_zone_rules(zones, zones, hosts).has_value());
  CHECK(check_zone_rules({}, zones, hosts).has_value());
  const ZoneRules several{.prefer = {"a", "b"}, .exclude = {"c"}, .spreads = true};
  CHECK(check_zone_rules({.prefer = {"a"}, .spreads = true}, several, hosts).has_value());
  CHECK(check_zone_rules({.exclude = {"c"}}, several, hosts).has_value());
  CHECK_FALSE(check_zone_rules({.exclude = {"a"}}, several, hosts).has_value());
}

TEST_CASE_FIXTURE(ZonedMembers, "a preferred node zone needs a member that can run the kind") {
  CHECK(check_policy("cart", {.zones = {.prefer = {"b"}}}, hosts).has_value());
  CHECK_FALSE(
      check_policy("cart", {.exclude = {"3"}, .zones = {.prefer = {"b"}}}, hosts).has_value());
  hosts[3].kinds = {"other"};
  CHECK_FALSE(check_policy("cart", {.zones = {.prefer = {"b"}}}, hosts).has_value());
  CHECK(check_policy("cart", {.zones = {.prefer = {"b", "c"}}}, hosts).has_value());
  CHECK(check_policy("cart", {.zones = {.prefer = {"lost"}}}, hosts).has_value());
}

}  // namespace zone_policy_test
