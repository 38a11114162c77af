#include "goakt/cluster/placement/choose_node.h"

#include "goakt/base/grain_id.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/placement/rule_check.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <set>
#include <string>
#include <vector>

namespace choose_node_test {

using namespace goakt;
using namespace goakt::cluster;

// Those of a node whose metadata lacks the mark of goaktd.
const Abilities kGo = abilities_of({});

// The members a to f, the oldest first, which can all run the actor.
struct Fleet {
  Fleet() {
    for (const char* id : {"a", "b", "c", "d", "e", "f"})
      hosts.push_back({{.id = MemberId(id)}, {"cart"}});
  }

  // Returns the id of the chosen host, or why there is none.
  std::string choose(const ChoiceOptions& options = {}) const {
    const NodeChoice choice = choose_node(actor, hosts, rules, options);
    return choice.eligible.empty() ? choice.reason : hosts[choice.best].id.text();
  }

  PlacedActor actor{.name = "x", .kind = "cart"};
  std::vector<Host> hosts;
  PlacementRules rules;
};

TEST_CASE_FIXTURE(Fleet, "each rule for the choice of a node overrides the later ones") {
  const ChoiceOptions options{.use_excluded = UseExcluded::if_others_fail, .is_live_move = true};
  CHECK(choose(options) == "a");
  for (Host& host : hosts) host.actors = host.id == "b" ? 0 : 1;
  CHECK(choose(options) == "b");
  for (Host& host : hosts) host.status.app_version = host.id == "c" ? "1.10" : "1.9";
  CHECK(choose(options) == "c");
  for (Host& host : hosts) host.abilities = host.id == "d" ? Abilities() : kGo;
  CHECK(choose(options) == "d");
  rules.policies["cart"].exclude = {"a", "b", "c", "d", "f"};
  CHECK(choose(options) == "e");
  rules.pins["x"] = "f";
  CHECK(choose(options) == "f");
  actor.failed_targets = {"b", "c", "d", "e", "f"};
  CHECK(choose(options) == "a");
  actor.role = hosts[1].node.roles.emplace_back("gpu");
  CHECK(choose(options) == "b");
  hosts[1].kinds.clear();
  CHECK(choose(options) == "no target has the kind cart and the role gpu");
}

TEST_CASE_FIXTURE(Fleet, "an unproven host gets only what is sent to it or needs it") {
  for (Host& host : hosts) host.status.app_version = host.id == "a" ? "2" : "1";
  rules.unproven = {"a"};
  CHECK(choose() == "b");
  actor.is_grain = true;
  CHECK(choose() == "b");
  actor.destination = "a";
  CHECK(choose() == "a");
  actor = {.name = "x", .kind = "wishlist"};
  hosts[0].kinds.emplace_back("wishlist");
  CHECK(choose() == "a");
}

TEST_CASE_FIXTURE(Fleet, "a grain avoids impaired hosts while there are others, at any version") {
  hosts.resize(3);
  actor.is_grain = true;
  for (Host& host : hosts) host.status.app_version = host.id == "c" ? "2" : "1";
  hosts[0].status.lacks_database = true;
  CHECK(choose() == "a");
  actor.is_durable = true;
  CHECK(choose() == "b");
  actor.destination = "c";
  CHECK(choose() == "c");
  hosts[2].status.is_overloaded = true;
  CHECK(choose() == "b");
  hosts[1].status.lacks_database = true;
  CHECK(choose() == "c");
}

TEST_CASE_FIXTURE(Fleet, "the caller decides when an excluded host is chosen") {
  hosts.resize(2);
  rules.policies["cart"].exclude = {"a"};
  CHECK(choose({UseExcluded::like_any_other}) == "a");
  CHECK(choose({UseExcluded::if_others_fail}) == "b");
  actor.failed_targets = {"b"};
  CHECK(choose({UseExcluded::if_others_fail}) == "a");
  CHECK(choose({UseExcluded::if_no_other}) == "b");
  hosts[1].status.weight = 0;
  CHECK(choose({UseExcluded::if_no_other}) == "a");
  CHECK(choose() == "all targets have the weight 0, or the policy excludes them");
  rules.pins["x"] = "b";
  CHECK(choose() == "b");
}

TEST_CASE_FIXTURE(Fleet, "a singleton gets the oldest host that the rules allow") {
  actor.is_singleton = true;
  for (Host& host : hosts) host.actors = host.id == "e" ? 0 : 100;
  CHECK(choose() == "a");
  hosts[0].status.state = NodeState::cordoned;
  CHECK(choose() == "b");
  hosts[1].status.weight = 0;
  CHECK(choose() == "c");
  rules.policies["cart"].exclude = {"c"};
  CHECK(choose() == "d");
  CHECK(choose_node(actor, hosts, rules).preferred == 1);
  CHECK(broken_preference(actor, hosts[2], rules).reason == "the policy excludes the node");
  rules.policies["cart"].strategy = Strategy::weighted;
  CHECK(choose() == "e");
  rules.pins["x"] = "f";
  CHECK(choose() == "f");
  actor.node = "f";
  CHECK(choose({.is_live_move = true}) == "it is pinned to its node");
}

TEST_CASE_FIXTURE(Fleet, "any selection of hosts knows whether the cluster is mixed") {
  actor.is_singleton = true;
  std::vector<Member> members{{.id = MemberId("new")}, {.id = MemberId("old")}};
  const auto is_bound = [&] {
    const auto is_new = [](const Member& member) { return member.id == "new"; };
    return is_bound_to_oldest(actor, hosts_of(ClusterView(members), is_new));
  };
  CHECK_FALSE(is_bound());
  members[1].abilities.moves_actors = false;
  CHECK(is_bound());
  members[1].standing = Standing::gone;
  CHECK_FALSE(is_bound());
}

TEST_CASE_FIXTURE(Fleet, "in a mixed cluster, a singleton gets the oldest host despite all rules") {
  actor.is_singleton = true;
  for (Host& host : hosts) host.is_in_mixed_cluster = true;
  rules.policies["cart"].strategy = Strategy::weighted;
  hosts[0].actors = 100;
  hosts[0].status.weight = 0;
  hosts[0].abilities = kGo;
  rules.pins["x"] = "f";
  CHECK(choose() == "a");
  CHECK(choose_node(actor, hosts, rules, {.explains = true})
            .verdicts[5]
            .reason.ends_with(kWhileMixed));
  CHECK(choose({.is_live_move = true}) == "b");
  actor.node = "b";
  actor.failed_targets = {"c"};
  CHECK(choose({.is_live_move = true}) == "d");
}

TEST_CASE_FIXTURE(Fleet, "the eligible hosts begin with the preferred ones, the oldest first") {
  hosts[0].status.app_version = "1";
  hosts[1].status.weight = 0;
  hosts[3].status.app_version = "2";
  const NodeChoice choice = choose_node(actor, hosts, rules);
  CHECK(choice.eligible == std::vector<std::size_t>{2, 3, 4, 5, 0});
  CHECK(choice.preferred == 4);
}

TEST_CASE_FIXTURE(Fleet, "an actor with options that only GoAkt supports gets a Go node") {
  actor.needs_go = true;
  CHECK(choose() == "only GoAkt (Go) nodes support its options");
  hosts[3].abilities = kGo;
  CHECK(choose({.is_live_move = true}) == "d");
}

TEST_CASE_FIXTURE(Fleet, "a substitute has the roles of the chosen node if possible") {
  hosts[0].node.roles = hosts[2].node.roles = {"gpu"};
  CHECK(choose_substitute(actor, hosts[0], hosts, rules)->id == "c");
  actor.is_singleton = true;
  CHECK(choose_substitute(actor, hosts[0], hosts, rules)->id == "b");
  actor.is_singleton = false;
  hosts[2].kinds.clear();
  CHECK(choose_substitute(actor, hosts[0], hosts, rules)->id == "b");
  actor.kind = "other";
  CHECK_FALSE(choose_substitute(actor, hosts[0], hosts, rules));
}

TEST_CASE_FIXTURE(Fleet, "a grain avoids the versions that are too old for it, and no others") {
  actor.is_grain = true;
  for (Host& host : hosts) {
    host.status.sequence = 1;
    host.status.app_version = host.id == "c" ? "2" : "1";
    host.status.grain_kinds = {"cart"};
  }
  hosts[2].status.grain_handlers = {digest_of_handler("cart", "shop.New")};
  hosts[2].status.weight = 0;
  CHECK(choose() == "a");
  actor.message_type = "shop.Unknown";
  CHECK(choose() == "a");
  actor.message_type = "shop.New";
  CHECK(choose() == "c");
  actor.message_type = "";
  actor.newer_than = std::make_shared<MemberStatus>(hosts[0].status);
  CHECK(choose() == "c");
  actor.newer_than = std::make_shared<MemberStatus>(hosts[2].status);
  CHECK(choose() == "no member with a newer version of the application can take the grain");

  hosts[2].status.state = NodeState::cordoned;
  actor.newer_than = nullptr;
  CHECK(choose({UseExcluded::if_others_fail}) == "a");
  actor.message_type = "shop.New";
  CHECK(choose({UseExcluded::if_others_fail}) == "c");

  // Without versions, the builds decide.
  for (Host& host : hosts) {
    const std::uint32_t features = host.id == "c" ? 2 : 1;
    host.status.app_version.clear();
    host.status.app_build = {.digest = features, .kinds = {{7, features, features}}};
  }
  CHECK(choose({UseExcluded::if_others_fail}) == "c");
  actor.message_type = "";
  CHECK(choose({UseExcluded::if_others_fail}) == "a");
  actor.newer_than = std::make_shared<MemberStatus>(hosts[0].status);
  CHECK(choose({UseExcluded::if_others_fail}) == "c");
}

TEST_CASE_FIXTURE(Fleet, "the hash spreads names evenly, and only those of a lost host move") {
  rules.policies["cart"].strategy = Strategy::hash;
  const auto place_all = [&] {
    std::vector<std::string> chosen;
    for (int i = 0; i < 3'000; ++i) {
      actor.name = "cart-" + std::to_string(i);
      chosen.push_back(choose());
    }
    return chosen;
  };
  const std::vector<std::string> before = place_all();
  for (const Host& host : hosts)
    CHECK(std::abs(std::ranges::count(before, host.id.text()) - 500) < 100);

  std::ranges::reverse(hosts);
  hosts[0].actors = 1'000;
  CHECK(place_all() == before);

  rules.policies["cart"].exclude = {"c"};
  const std::vector<std::string> after = place_all();
  std::set<std::string> heirs;
  std::size_t moved_without_need = 0;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i] == "c")
      heirs.insert(after[i]);
    else if (after[i] != before[i])
      ++moved_without_need;
  }
  CHECK(moved_without_need == 0);
  CHECK(heirs == std::set<std::string>{"a", "b", "d", "e", "f"});

  rules = {};
  CHECK(choose({.by_hash = true}) == before.back());
}

TEST_CASE_FIXTURE(Fleet, "each host gets the first reason that speaks against it") {
  hosts[0].status.state = NodeState::drained;
  hosts[1].kinds.clear();
  hosts[2].status.state = NodeState::cordoned;
  rules.policies["cart"].exclude = {"a", "d"};
  hosts[4].status.is_overloaded = true;
  const NodeChoice choice = choose_node(
      actor, hosts, rules, {.use_excluded = UseExcluded::if_no_other, .explains = true});
  std::string text;
  for (const auto& [rank, reason] : choice.verdicts)
    text += std::string(to_string(rank)) + ": " + reason + "\n";
  CHECK(text ==
        "impossible: the node is drained\n"
        "impossible: the node lacks the kind\n"
        "avoided: the node is cordoned\n"
        "avoided: the policy excludes the node\n"
        "possible: the node is overloaded\n"
        "preferred: \n");
}

TEST_CASE_FIXTURE(Fleet, "an activation gives up one preference after another, but no constraint") {
  const GrainId id("cart", "a b");
  actor = {.name = id.path(), .kind = "cart", .is_grain = true, .is_durable = true};
  hosts.resize(4);
  hosts[0].status.state = NodeState::cordoned;
  rules.policies["cart"].role = hosts[2].node.roles.emplace_back("big");
  rules.pins[id.text()] = "d";
  SUBCASE("the hosts are drained") {
    for (auto host = hosts.rbegin(); host != hosts.rend(); ++host) {
      CHECK(choose({UseExcluded::if_others_fail}) == host->id.text());
      CHECK(broken_preference(actor, *host, rules).reason.empty() == (host->id == "d"));
      host->status.state = NodeState::drained;
    }
    CHECK(choose({UseExcluded::if_others_fail}) == "no target is active and responds");
    CHECK(choose_node(actor, hosts, rules, {UseExcluded::if_others_fail}).lacks_target);
  }
  SUBCASE("they lose the database") {
    for (auto host = hosts.rbegin(); host != hosts.rend(); ++host) {
      CHECK(choose({UseExcluded::if_others_fail}) == host->id.text());
      host->status.lacks_database = true;
    }
  }
}

TEST_CASE_FIXTURE(Fleet,
                  "a shutdown prefers a cordoned goaktd to a Go node, but a drain does not") {
  const ChoiceOptions shutdown{.use_excluded = UseExcluded::if_no_other, .is_live_move = true};
  hosts[0].abilities = kGo;
  hosts[1].status.state = NodeState::cordoned;
  CHECK(choose(shutdown) == "c");
  hosts.resize(2);
  CHECK(choose(shutdown) == "b");
  CHECK(choose({.is_live_move = true}) == "a");
  actor.failed_targets.insert("b");
  CHECK(choose(shutdown) == "a");
}

TEST_CASE_FIXTURE(Fleet, "a rule is refused unless a member that has the kind satisfies it") {
  hosts[0].node.roles = {"big"};
  CHECK(check_policy("cart", {.role = "big"}, hosts).has_value());
  CHECK(check_pin("grain/cart/1", "a", hosts).has_value());
  CHECK_FALSE(check_policy("cart", {.role = "bigg"}, hosts).has_value());
  CHECK_FALSE(check_policy("cart", {.role = "big", .exclude = {"a"}}, hosts).has_value());
  CHECK_FALSE(check_policy("crat", {}, hosts).has_value());
  hosts[0].kinds.clear();
  CHECK(check_policy("default", {.role = "big"}, hosts).has_value());
  CHECK_FALSE(check_policy("cart", {.role = "big"}, hosts).has_value());
  CHECK_FALSE(check_pin("grain/cart/1", "a", hosts).has_value());
}

TEST_CASE_FIXTURE(Fleet, "a drain must leave each kind of grain a node, and a preferred one") {
  const auto may_drain = [&](const MemberId& id) {
    return check_drain_of_grains(id, hosts, rules).has_value();
  };
  for (Host& host : hosts) host.status.sequence = 1;
  hosts[0].status.grain_kinds = {"account"};
  CHECK_FALSE(may_drain("a"));
  hosts[1].status.grain_kinds = {"account"};
  rules.policies["account"].role = "big";
  CHECK(may_drain("a"));  // The preference is broken already.
  hosts[0].node.roles = {"big"};
  CHECK_FALSE(may_drain("a"));
  CHECK(may_drain("b"));
}

}  // namespace choose_node_test
