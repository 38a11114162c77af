#include "goakt/cluster/placement/planner.h"

#include "goakt/cluster/placement/loss_forecast.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace planner_test {

using namespace goakt;
using namespace goakt::cluster;

constexpr unsigned kClusters = 200;

// A random cluster with actors of the kinds "cart" and "till", and durable grains of the kind
// "list". The member "0" plans.
struct RandomCluster {
  explicit RandomCluster(unsigned seed) : random(seed) {
    for (unsigned count = 2 + below(4); count != 0; --count) add_host();
    for (unsigned count = below(30); count != 0; --count) add_actor();
    if (one_in(3)) rules.policies["cart"].exclude = {any_host().text()};
    if (one_in(3)) rules.policies["list"].exclude = {any_host().text()};
    inventory.own_grains = {{"list", below(3), true}};
    if (one_in(2)) {
      wishes.balance = Balance{{.tolerance = 10 * below(3)}};
      return;
    }
    wishes.vacate = Vacate{.member = "0", .grain_kinds = {"list"}, .needs_database = one_in(3)};
    wishes.vacate->moves_pinned = wishes.vacate->may_break_rules = one_in(2);
    if (one_in(4)) wishes.vacate->to = {any_host()};
  }

  unsigned below(std::size_t limit) { return static_cast<unsigned>(random() % limit); }

  bool one_in(unsigned count) { return below(count) == 0; }

  MemberId any_host() { return inventory.hosts[below(inventory.hosts.size())].id; }

  void add_host() {
    Host host;
    host.id = MemberId(std::to_string(inventory.hosts.size()));
    host.status = {.id = host.id, .sequence = 1, .grain_kinds = {"list"}};
    if (one_in(4)) host.status.state = one_in(2) ? NodeState::cordoned : NodeState::draining;
    host.status.weight = one_in(3) ? 100 * static_cast<int>(below(4)) : 100;
    host.status.app_version = one_in(4) ? "2" : "1";
    host.status.lacks_database = one_in(5);
    host.kinds = {"cart"};
    if (one_in(2)) host.kinds.emplace_back("till");
    if (one_in(2)) host.node.roles = {"gpu"};
    host.grain_loads = {{"list", below(100), true}};
    inventory.hosts.push_back(host);
  }

  void add_actor() {
    PlacedActor actor{"n" + std::to_string(inventory.actors.size()), one_in(3) ? "till" : "cart"};
    if (!one_in(8)) actor.node = any_host();
    if (one_in(5)) actor.role = "gpu";
    actor.is_relocatable = actor.node.empty() || !one_in(8);
    if (one_in(8)) rules.pins[actor.name] = any_host().text();
    if (one_in(8)) inventory.exempt.insert(actor.name);
    inventory.actors.push_back(actor);
  }

  Host& host(const MemberId& id) { return inventory.hosts.at(std::stoul(id.text())); }

  PlacedActor& actor(const std::string& name) {
    return inventory.actors.at(std::stoul(name.substr(1)));
  }

  Plan make_plan() const { return plan(wishes, rules, inventory); }

  void apply(const Plan& steps) {
    for (const auto* list : {&steps.starts, &steps.moves})
      for (const PlannedMove& move : *list) actor(move.name).node = move.to;
    for (const GrainTransfer& transfer : steps.transfers) {
      host(transfer.from.id).grain_loads[0].active -= transfer.request.count;
      host(MemberId(transfer.request.target)).grain_loads[0].active += transfer.request.count;
    }
    if (!steps.deactivations.empty()) inventory.own_grains[0].active = 0;
  }

  std::mt19937 random;
  Wishes wishes;
  PlacementRules rules;
  Inventory inventory;
};

std::size_t count_steps(const Plan& steps) {
  return steps.starts.size() + steps.deactivations.size() + steps.moves.size() +
         steps.transfers.size();
}

TEST_CASE("a plan breaks no constraint") {
  std::size_t steps = 0;
  for (unsigned seed = 0; seed < kClusters; ++seed) {
    CAPTURE(seed);
    RandomCluster fleet(seed);
    const Plan planned = fleet.make_plan();
    const auto& vacate = fleet.wishes.vacate;
    steps += count_steps(planned);
    std::set<std::string> names;
    for (const auto* list : {&planned.starts, &planned.moves, &planned.blocked, &planned.staying})
      for (const PlannedMove& move : *list) {
        CHECK(names.insert(move.name).second);
        CHECK(!move.reason.empty());
        const PlacedActor& actor = fleet.actor(move.name);
        CHECK(move.from == actor.node);
        if (list == &planned.blocked || list == &planned.staying) continue;
        CHECK(fleet.host(move.to).can_run(actor.kind, actor.role));
        CHECK(is_in_service(fleet.host(move.to)));
      }
    for (const PlacedActor& actor : fleet.inventory.actors)
      if (actor.node.empty() || (vacate && actor.node == vacate->member))
        CHECK(names.contains(actor.name));

    for (const PlannedMove& move : planned.moves) {
      const Host& target = fleet.host(move.to);
      CHECK(move.to != move.from);
      CHECK(fleet.actor(move.name).is_relocatable);
      if (!vacate || !vacate->may_break_rules) {
        CHECK(is_active(target));
        CHECK(fleet.rules.pin_of(move.name) != move.from.text());
        CHECK((target.status.weight != 0 || fleet.rules.pin_of(move.name) == move.to.text()));
      }
      if (!vacate) {
        CHECK(is_active(fleet.host(move.from)));
        CHECK(!fleet.inventory.exempt.contains(move.name));
        continue;
      }
      CHECK(move.from == vacate->member);
      CHECK((vacate->to.empty() || move.to == vacate->to[0]));
      CHECK(!(vacate->needs_database && target.status.lacks_database));
    }
    for (const GrainTransfer& transfer : planned.transfers) {
      const Host& target = fleet.host(MemberId(transfer.request.target));
      CHECK((is_active(target) && is_active(fleet.host(transfer.from.id))));
      CHECK((target.status.weight != 0 && !target.status.lacks_database));
      CHECK(objection_to(target, fleet.rules.policy_of("list")).empty());
      CHECK(!target.status.is_outdated_by(transfer.from));
    }
  }
  CHECK(steps > kClusters);
}

TEST_CASE("a second plan has no steps") {
  for (unsigned seed = 0; seed < kClusters; ++seed) {
    CAPTURE(seed);
    RandomCluster fleet(seed);
    // Missing actors are started first, because a wish concerns only those that run.
    fleet.apply(plan({}, fleet.rules, fleet.inventory));
    fleet.apply(fleet.make_plan());
    CHECK(count_steps(fleet.make_plan()) == 0);
  }
}

// No loop over these grains would end.
TEST_CASE("the size and the cost of a plan do not depend on the number of grains") {
  constexpr std::uint64_t kMany = 1'000'000'000'000'000;
  for (unsigned seed = 0; seed < kClusters; ++seed) {
    CAPTURE(seed);
    RandomCluster fleet(seed);
    fleet.inventory.own_grains[0].active += kMany;
    for (Host& host : fleet.inventory.hosts) host.grain_loads[0].active += kMany;
    const Plan planned = fleet.make_plan();
    const std::size_t hosts = fleet.inventory.hosts.size();
    CHECK(planned.transfers.size() < hosts * hosts);
    CHECK(planned.deactivations.size() <= 1);
  }
}

TEST_CASE("grains leave a member without its database only if another one can run them") {
  RandomCluster fleet(1);
  fleet.inventory.own_grains = {{"list", 7, true}, {"note", 1, false}};
  fleet.wishes = {Vacate{.member = "0", .grain_kinds = {"list"}, .needs_database = true}};
  for (Host& host : fleet.inventory.hosts) host.status.lacks_database = true;
  CHECK(fleet.make_plan().deactivations.empty());

  MemberStatus& other = fleet.host("1").status;
  other.lacks_database = false;
  other.state = NodeState::cordoned;
  const Plan planned = fleet.make_plan();
  REQUIRE(planned.deactivations.size() == 1);
  CHECK(planned.deactivations[0].count == 7);

  other.grain_kinds.clear();
  CHECK(fleet.make_plan().deactivations.empty());
  fleet.wishes.vacate->needs_database = false;
  CHECK(fleet.make_plan().deactivations.size() == 1);
}

// The member "0" is drained. Its actor "shop" has a child from outside and four of its own.
struct DrainedShop {
  DrainedShop() {
    for (const char* id : {"0", "1"}) {
      Host& host = inventory.hosts.emplace_back();
      host.id = MemberId(id);
      host.name = std::string("n") + id;
      host.kinds = {"cart"};
    }
    inventory.actors = {{"shop", "cart", "0"}};
    wire::TreeSummary& tree = inventory.trees["shop"];
    for (const char* path : {"shop/a", "shop/b", "shop/c", "shop/d"}) {
      tree.descendants.add(path);
      tree.from_code.add(path);
    }
    tree.descendants.add("shop/till");
  }

  Plan forecast(bool is_drain = true) const {
    const Vacate wish{.member = "0", .grain_kinds = {"list", "note"}};
    Plan planned = plan({wish}, PlacementRules(), inventory);
    forecast_losses(planned, inventory, is_drain);
    return planned;
  }

  Inventory inventory;
};

TEST_CASE_FIXTURE(DrainedShop, "children that their parents must spawn again are no certain loss") {
  inventory.own_grains = {{"list", 7, true}};
  const Plan planned = forecast();
  CHECK(planned.descendants == 5);
  CHECK(planned.losses.describe() ==
        "4 children, unless their parents spawn them again: shop/a, shop/b, shop/c and 1 more");
  CHECK(planned.losses.check_lossless().has_value());
}

TEST_CASE_FIXTURE(DrainedShop, "a plan names the children that a target in Go cannot take") {
  inventory.hosts[1].abilities.moves_actors = false;
  const Plan planned = forecast();
  CHECK(planned.descendants == 0);
  CHECK(planned.losses.describe() ==
        "the state of 1 actor: shop (n1 cannot take snapshots); "
        "5 children: shop/a, shop/b, shop/c and 2 more (shop/a: n1 cannot take children)");
  CHECK_FALSE(planned.losses.check_lossless().has_value());
}

TEST_CASE_FIXTURE(DrainedShop, "a plan names the actors that have failed") {
  inventory.trees["shop"].failed.add("shop/till");
  CHECK(forecast().needing_consent.describe() ==
        "the state of 1 actor: shop/till (it has failed, and is suspended)");
  inventory.trees["shop"].has_failed = true;
  CHECK(forecast().descendants == 0);
  CHECK(forecast().losses.describe().starts_with("6 actors that stop with the node: shop, "));
  CHECK(forecast(/*is_drain=*/false).losses.empty());
}

TEST_CASE_FIXTURE(DrainedShop, "a plan names the children beyond the limits of a tree") {
  inventory.trees["shop"].beyond_limits.add("shop/till");
  const Plan planned = forecast();
  CHECK(planned.descendants == 4);
  CHECK(planned.losses.describe().starts_with("1 child: shop/till (the tree is too large"));
}

TEST_CASE_FIXTURE(DrainedShop, "a plan that does not know a tree is not lossless") {
  inventory.trees.clear();
  const Status lossless = forecast().losses.check_lossless();
  REQUIRE_FALSE(lossless.has_value());
  CHECK(lossless.error().message().find("may lose the state and the children of 1 actor: shop") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(DrainedShop, "only a drain loses what cannot move") {
  inventory.actors[0].is_relocatable = false;
  CHECK(forecast(/*is_drain=*/false).losses.empty());
  inventory.own_grains = {{"list", 7, true}, {"note", 3, false}};
  CHECK(forecast().losses.describe() ==
        "the state of 3 grains that are not durable: 3 of note; 6 actors that stop with the node: "
        "shop, shop/a, shop/b and 3 more (shop: it is not relocatable)");
}

TEST_CASE_FIXTURE(DrainedShop, "what stops with its node or may be deactivated needs no consent") {
  inventory.actors[0].is_relocatable = false;
  inventory.own_grains = {{"note", 3, false}};
  CHECK(check_losses(forecast(), AcceptedLosses::minor).has_value());
  CHECK_FALSE(check_losses(forecast(), AcceptedLosses::none).has_value());
  inventory.own_grains[0].state = StateInMove::lost;
  CHECK_FALSE(check_losses(forecast(), AcceptedLosses::minor).has_value());
  CHECK(check_losses(forecast(), AcceptedLosses::all).has_value());
}

TEST_CASE_FIXTURE(DrainedShop, "a rebalance weighs trees, and chooses those that level the load") {
  const auto moved_of = [&](const std::vector<std::uint64_t>& here, std::uint64_t there) {
    inventory.actors = {{.name = "other", .kind = "cart", .node = "1", .size = there}};
    for (const std::uint64_t size : here)
      inventory.actors.push_back(
          {.name = std::to_string(size), .kind = "cart", .node = "0", .size = size});
    std::string names;
    const Plan planned = plan({.balance = Balance{}}, PlacementRules(), inventory);
    for (const PlannedMove& move : planned.moves) names += move.name + " ";
    return names;
  };
  CHECK(moved_of({1, 2, 3}, 6) == "");
  CHECK(moved_of({10, 7, 3}, 6) == "7 ");
  CHECK(moved_of({100}, 1) == "");
}

TEST_CASE("a report counts all losses, and lists only the first by name") {
  LossReport losses;
  for (int i = 999; i >= 0; --i) losses.add(Loss{"a" + std::to_string(i)});
  CHECK(losses.describe() == "the state of 1000 actors: a0, a1, a10 and 997 more");
  const Json json = losses.to_json();
  REQUIRE(json.items().size() == 1);
  CHECK(json.items()[0].items("items").size() == LossReport::kMaxResultItems);
  const Json all = losses.to_json(LossReport::kMaxItems);
  CHECK(all.items()[0].items("items").size() == 1000);
}

}  // namespace planner_test
