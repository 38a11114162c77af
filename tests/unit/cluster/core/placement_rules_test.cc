#include "goakt/cluster/placement/placement_rules.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <string>

namespace placement_rules_test {

using namespace goakt::cluster;

namespace {

using Pins = std::map<std::string, std::string>;

// Stamps the rules that were set or erased, as one revision.
void commit(PlacementRules& rules, const std::string& writer, std::uint64_t now) {
  rules.stamp(PlacementRules(rules), writer, now);
}

// Requires that the order does not matter, and that a second merge changes nothing.
PlacementRules merged(const PlacementRules& a, const PlacementRules& b) {
  PlacementRules one = a;
  one.merge(b);
  PlacementRules other = b;
  other.merge(a);
  CHECK((one == other));
  other.merge(a);
  other.merge(b);
  CHECK((one == other));
  CHECK((PlacementRules::decode(one.encode()) == one));
  return one;
}

}  // namespace

TEST_CASE("a merge keeps the rules, changes and removals of both sides") {
  PlacementRules a;
  for (const char* name : {"kept", "changed", "removed by a", "removed by b", "contested"})
    a.set_pin(name, "1");
  commit(a, "a", 100);
  PlacementRules b = a;
  a.pins.erase("removed by a");
  a.pins.erase("contested");
  a.set_policy("cart", {.role = "api"});
  commit(a, "a", 200);
  b.pins.erase("removed by b");
  b.set_pin("changed", "2");
  b.set_pin("contested", "2");
  commit(b, "b", 50);  // Its clock is behind.

  const PlacementRules both = merged(a, b);
  CHECK((both.pins == Pins{{"kept", "1"}, {"changed", "2"}, {"contested", "2"}}));
  CHECK(both.policies.at("cart").role == "api");
  CHECK(both.conflicts().empty());
}

TEST_CASE("the later of two concurrent changes wins, and is a conflict until it is set again") {
  PlacementRules a;
  PlacementRules b;
  a.set_pin("x", "1");
  a.set_policy("equal", {.version = 1});
  commit(a, "a", 100);
  b.set_pin("x", "2");
  b.set_policy("equal", {.version = 2});
  commit(b, "b", 200);

  const PlacementRules both = merged(a, b);
  const auto conflicts = both.conflicts();
  REQUIRE(conflicts.size() == 1);
  CHECK(conflicts[0].rule == "actor/x");
  CHECK(conflicts[0].kept == "pin to 2");
  CHECK(conflicts[0].discarded == "pin to 1");

  PlacementRules settled = both;
  settled.set_pin("x", "2");
  commit(settled, "a", 300);
  CHECK(merged(settled, both).conflicts().empty());
}

TEST_CASE(
    "a copy with a higher revision wins although it is older, and the merge is a new revision") {
  PlacementRules returned{.revision = 7, .weights = {{"n1", 50}}, .cordons = {{"n2", {"disk"}}}};
  commit(returned, "a", 100);
  PlacementRules fresh{.weights = {{"n1", 70}}, .schedules = {{"tick", {.every_ms = 5}}}};
  commit(fresh, "b", 200);

  const PlacementRules both = merged(returned, fresh);
  CHECK(both.weights.at("n1") == 50);
  CHECK(both.conflicts().at(0).discarded == "weight 70");
  CHECK(both.cordons.contains("n2"));
  CHECK(both.schedules.contains("tick"));
  CHECK(both.revision == returned.revision + 1);
}

TEST_CASE("only the change of a rule is a new revision, and an older copy does not undo it") {
  PlacementRules before{.cordons = {{"n2", {}}}, .schedules = {{"tick", {}}}};
  commit(before, "a", 100);
  PlacementRules rules = before;
  rules.rebalance.owner = "n1";
  rules.stamp(before, "a", 200);
  CHECK(rules.revision == before.revision);

  rules = before;
  rules.cordons.clear();
  rules.schedules.at("tick").is_paused = true;
  rules.stamp(before, "a", 300);
  CHECK(rules.revision == before.revision + 1);
  CHECK((merged(rules, before) == rules));
}

TEST_CASE(
    "the text of a schedule says that its message has changed, and nothing about its content") {
  const PlacementRules before{
      .schedules = {{"tick", {.target = "sum", .at_ms = 1'000, .type = "T", .raw = "CAE="}}}};
  PlacementRules rules = before;
  rules.schedules.at("tick").raw = "CAI=";
  const auto change = rules.changes_since(before).at(0);
  CHECK(change.before == "T to sum, at 1970-01-01T00:00:01.000Z");
  CHECK(change.after == change.before + ", another message");
}

TEST_CASE("writers without rules are forgotten, but not one whose rule has just been removed") {
  PlacementRules rules;
  rules.set_pin("old", "1");
  commit(rules, "first", 1);
  for (std::uint64_t i = 0; i < 2 * PlacementRules::kMaxIdleWriters; ++i) {
    rules.set_pin("busy", "1");
    commit(rules, std::to_string(i), 10 + i);
  }
  CHECK(rules.writers.size() == PlacementRules::kMaxIdleWriters + 2);
  const PlacementRules before = rules;
  rules.pins.erase("old");
  commit(rules, "last", 10'000);
  CHECK((merged(rules, before).pins == Pins{{"busy", "1"}}));
}

}  // namespace placement_rules_test
