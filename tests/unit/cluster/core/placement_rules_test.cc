#include "goakt/cluster/placement/placement_rules.h"

#include "goakt/base/text.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/former_rules.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/records/rule_kinds.h"
#include "record_members.h"

#include <doctest/doctest.h>

#include <functional>
#include <string>

namespace placement_rules_test {

using namespace record_members;
using cluster::PlacementRules;
using cluster::Strategy;

struct RulesMember {
  explicit RulesMember(Members& members) : all(members), member(members.add()) {}

  Result<bool> change(const std::function<void(PlacementRules&)>& edit) {
    const cluster::CurrentRules::Change always = [&](PlacementRules& rules) {
      edit(rules);
      return true;
    };
    return all.await<bool>([&] { return shared.apply(always); });
  }

  bool imports(const std::string& document) {
    return *all.change(member, [&](records::Transaction& transaction) {
      cluster::import_rules_document(document, transaction);
    });
  }

  PlacementRules rules() const { return *shared.cached(); }

  Members& all;
  const Members::Member member;
  cluster::CurrentRules shared{member.records, {}, cluster::FormerRules(nullptr, {})};
};

TEST_CASE("all members read the rules as they were written") {
  Members all(DatabaseIs::up);
  RulesMember writer(all);
  const PlacementRules written{
      .policies = {{"cart", {Strategy::weighted, "api", {"n1"}, 2, {{"a"}, {"b"}, true}}}},
      .pins = {{"cart-7", "n2"}},
      .rebalance = {"a:1",
                    3,
                    "alice",
                    {"cart", 4, 5, 6, 7},
                    {cluster::RebalanceBy::work, cluster::AcceptedLosses::none}},
      .revision = 1,
      .weights = {{"n1", 0}},
      .cordons = {{"n2", {"disk\xff", "bob"}}},
      .schedules = {{"s", {"echo", 1, 2, "* * * * *", "utc", true, "a.B", "CAE=", {{"k", "v"}}}}}};
  REQUIRE(writer.change([&](PlacementRules& rules) { rules = written; }));
  CHECK((writer.rules() == written));
  CHECK((RulesMember(all).rules() == written));
}

TEST_CASE("the stored forms of rules stay as they are, and skip unknown fields") {
  const auto hex = [](const auto& kind, const auto& value) {
    return hex_encode(kind.encode(value));
  };
  CHECK(hex(cluster::kPins, std::string("n1")) == "0a026e31");
  CHECK(hex(cluster::kWeights, 7) == "0807");
  CHECK(hex(cluster::kPolicies, cluster::PlacementPolicy{Strategy::hash, "r", {"a", "b"}, 4}) ==
        "0a04686173681201721a01611a016220043800");
  CHECK(hex(cluster::kSchedules, cluster::ScheduleRule{.at_ms = 1, .meta = {{"k", "v"}}}) ==
        "0a001001180022002a0030003a0042004a060a016b120176");
  const cluster::RebalanceClaim claim{
      "a", 1, "", {"", 2, 3, 4, 5}, {cluster::RebalanceBy::work, cluster::AcceptedLosses::all}};
  CHECK(hex(cluster::kRebalanceClaims, claim) == "0a016110011a002200280230033804400548015002");

  CHECK(cluster::kWeights.decode("\x10\x01\x08\x07") == 7);
  CHECK(cluster::kRebalanceClaims.decode("")->options.tolerance == 10);
  CHECK(!cluster::kPins.decode("\x08\x07"));
  CHECK(!cluster::kPins.decode("\x0a\x05n1"));
}

TEST_CASE("each change of rules is one revision, and that of the rebalance is none") {
  Members all(DatabaseIs::up);
  RulesMember member(all);
  REQUIRE(member.change([](PlacementRules& rules) { rules.set_pin("a", "n1"); }));
  REQUIRE(member.change([](PlacementRules& rules) { rules.rebalance.owner = "a:1"; }));
  REQUIRE(member.change([](PlacementRules& rules) { rules.pins.erase("missing"); }));
  CHECK(member.rules().revision == 1);
  all.state = DatabaseIs::down;
  REQUIRE(member.change([](PlacementRules& rules) { rules.cordons["n1"].by = "ada"; }));
  REQUIRE(member.change([](PlacementRules& rules) { rules.rebalance = {}; }));
  CHECK(!member.change([](PlacementRules& rules) { rules.weights["n1"] = 1; }));
  CHECK(member.rules().revision == 2);
  CHECK(member.rules().rebalance.owner.empty());
}

TEST_CASE("a merge is a new revision, and its conflict lasts until the rule is set again") {
  Members all;
  RulesMember left(all), right(all);
  right.member.registry->target = &all.other_store;
  const auto set = [](const char* node, std::uint64_t version) {
    return [=](PlacementRules& rules) {
      rules.set_pin("a", node);
      rules.set_policy("cart", {.role = "api", .version = version});
    };
  };
  REQUIRE(left.change(set("n1", 1)));
  all.pass(1s);
  REQUIRE(right.change(set("n2", 2)));
  right.member.registry->target = &all.store;
  all.pass(3s);
  const PlacementRules merged = left.rules();
  CHECK((merged == right.rules()));
  CHECK(merged.revision == 2);
  REQUIRE(merged.conflicts.size() == 1);
  CHECK(merged.conflicts.at("actor/a").kept == "pin to n2");
  CHECK(merged.conflicts.at("actor/a").discarded == "pin to n1");

  REQUIRE(left.change([&](PlacementRules& rules) { rules.replace(merged); }));
  all.pass(2s);
  CHECK(right.rules().conflicts.empty());
  CHECK(right.rules().revision == 3);
}

TEST_CASE("the document of release 3.1 is unpacked, with its zone rules and its roll") {
  const std::string document = R"({"revision":9,"writers":{"w":{"changed":5}},
    "policies":{"cart":{"strategy":"rr","role":"api","version":4,"exclude":
      ["n1","node-zone/prefer/a","node-zone/prefer/b","node-zone/exclude/c","node-zone/spread"]}},
    "cordons":{"n2":{"reason":"disk","by":"ada"},"cluster roll":{"by":"run-1","reason":
      "{\"node\":\"n3\",\"birthdate\":\"b\",\"commandDeadline\":7,\"commandHash\":\"h\",\"members\":3}"}},
    "stamps":{"kind/cart":{"time":5,"writer":"w","revision":4}}})";
  Members all;
  RulesMember member(all);
  CHECK(member.imports(document));
  const PlacementRules expected{
      .policies = {{"cart", {Strategy::round_robin, "api", {"n1"}, 4, {{"a", "b"}, {"c"}, true}}}},
      .revision = 9,
      .cordons = {{"n2", {"disk", "ada"}}}};
  CHECK((member.rules() == expected));
  CHECK((member.member.records->cached().get(records::kRolls, records::Roll::kKey)->value ==
         records::Roll{.state = records::RollState::stopped,
                       .nodes = {{"n3", "", records::NodeProgress::attempted, "b", true}},
                       .node = "n3",
                       .run = "run-1",
                       .command_hash = "h",
                       .members = 3,
                       .command_deadline = WallTime(std::chrono::milliseconds(7)),
                       .turn = 1}));
  CHECK(!member.imports(document));
  CHECK(!member.imports(R"({"pins":[]})"));
}

TEST_CASE("the default strategy of a policy of release 2.0 leaves the choice to the kind") {
  Members all;
  RulesMember member(all);
  CHECK(member.imports(R"({"policies":{"a":{"strategy":"rr"},"b":{"strategy":"hash"}},)"
                       R"("stamps":{"kind/a":{"time":1}}})"));
  CHECK((member.rules().policies.at("a").strategy == Strategy::unset));
  CHECK((member.rules().policies.at("b").strategy == Strategy::hash));
}

TEST_CASE("of the copies of a former document the newest counts, and none undoes later changes") {
  const std::string older = R"({"revision":3,"pins":{"gone":"n1","moved":"n1","ours":"n1"},
    "writers":{"w":{"changed":3}},"stamps":{"actor/gone":{"time":1,"writer":"w"},
    "actor/moved":{"time":2,"writer":"w"},"actor/ours":{"time":3,"writer":"w"}}})";
  const std::string newer = R"({"revision":6,"pins":{"moved":"n2","ours":"n2"},
    "writers":{"w":{"changed":5}},
    "stamps":{"actor/moved":{"time":4,"writer":"w"},"actor/ours":{"time":5,"writer":"w"}}})";
  for (const bool is_newer_first : {false, true}) {
    Members all;
    RulesMember member(all);
    CHECK(member.imports(is_newer_first ? newer : older));
    REQUIRE(member.change([](PlacementRules& rules) { rules.set_pin("ours", "n3"); }));
    CHECK(member.imports(is_newer_first ? older : newer) != is_newer_first);
    CHECK((member.rules().pins == SharedMap<std::string>{{"moved", "n2"}, {"ours", "n3"}}));
  }
}

}  // namespace placement_rules_test
