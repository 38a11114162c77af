#include "goakt/actor/internal/dispatch/work_meter.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/placement/shed_pacer.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <limits>
#include <map>
#include <numeric>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace work_plan_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

using Counts = std::vector<std::size_t>;

MemberId member_id(std::size_t index) {
  return MemberId(std::to_string(index));
}

std::string cart(std::size_t index) {
  return "grain/cart/" + std::to_string(index);
}

// The members 0, 1, ... with one worker each, and grains of the durable kind "cart".
struct Fleet {
  void set_members(std::size_t count) {
    hosts.assign(count, Host());
    for (std::size_t i = 0; i < count; ++i) {
      hosts[i].id = member_id(i);
      hosts[i].status = {.id = hosts[i].id, .sequence = 1, .grain_kinds = {"cart"}};
      hosts[i].grain_loads = {{.kind = "cart", .is_durable = true}};
      hosts[i].work.workers = 1;
    }
  }

  // Each grain has a caller of its own, which never pauses.
  void set(const Counts& counts) {
    set_members(counts.size());
    std::size_t grain = 0;
    for (std::size_t i = 0; i < counts.size(); ++i) {
      const auto count = static_cast<double>(counts[i]);
      hosts[i].work.work = {count, std::min(count, 1.0)};
      for (std::size_t k = 0; k < counts[i]; ++k)
        hosts[i].work.busiest.push_back({cart(grain++), "cart", true, 1 / count});
    }
  }

  // All callers call all grains, so the busiest member sets the rate, and has the queue. Returns
  // its work relative to the mean.
  double set_shared(const std::vector<double>& demands) {
    std::vector<double> sums(hosts.size());
    for (std::size_t grain = 0; grain < demands.size(); ++grain)
      sums[homes[grain]] += demands[grain];
    const double most = std::ranges::max(sums);
    for (std::size_t i = 0; i < hosts.size(); ++i)
      hosts[i].work = {{sums[i] == most ? 40 : sums[i] / most, sums[i] / most}, 1};
    for (std::size_t grain = 0; grain < demands.size(); ++grain)
      hosts[homes[grain]].work.busiest.push_back(
          {cart(grain), "cart", true, demands[grain] / most});
    for (Host& host : hosts) {
      std::vector<BusyActor>& busiest = host.work.busiest;
      std::ranges::stable_sort(busiest, std::greater(), &BusyActor::workers);
      busiest.resize(std::min(busiest.size(), WorkReport::kMaxBusiest));
      host.status.work = host.work.work;
    }
    return most * static_cast<double>(sums.size()) / std::reduce(sums.begin(), sums.end());
  }

  Plan shed(const Shed& wish = {}) const {
    return plan({.shed = wish}, rules, {.hosts = hosts, .actors = actors, .exempt = exempt});
  }

  void carry_out(const Plan& planned) {
    for (const GrainTransfer& move : planned.transfers)
      homes[std::stoul(move.request.names.at(0).substr(cart(0).size() - 1))] =
          std::stoul(move.request.target);
  }

  // Returns the numbers of busy grains after the moves of a plan.
  Counts after(const Shed& wish = {}) const {
    Counts counts;
    for (const Host& host : hosts) counts.push_back(host.work.busiest.size());
    for (const GrainTransfer& move : shed(wish).transfers) {
      --counts[std::stoul(move.from.id.text())];
      ++counts[std::stoul(move.request.target)];
    }
    return counts;
  }

  std::string why() const { return why_work_stays(hosts[0], hosts, rules).value_or("it moves"); }

  ClusterView view() const { return ClusterView(std::vector<Member>(hosts.begin(), hosts.end())); }

  std::vector<Host> hosts;
  PlacementRules rules;
  std::vector<PlacedActor> actors;
  std::set<std::string> exempt;
  Counts homes;  // by grain, for set_shared()
};

TEST_CASE_FIXTURE(Fleet, "one round divides the work of a saturated member among idle ones") {
  set({12, 0, 0});
  CHECK(after() == Counts{4, 4, 4});
  CHECK(why() == "it moves");
  const GrainTransfer first = shed().transfers.at(0);
  CHECK(first.request.names == std::vector{cart(0)});
  CHECK(first.request.count == 1);
  CHECK(first.reason ==
        "it takes 8 % of a worker; its node has load 12.00, 100 % busy; the target has load 0.00, "
        "0 % busy");
  set({4, 4, 4, 0});
  CHECK(after() == Counts{3, 3, 3, 3});
  CHECK(after({.sources = {member_id(1)}}) == Counts{4, 2, 4, 2});
}

TEST_CASE_FIXTURE(Fleet, "the reason of a move has utilizations in whole percent") {
  set({12, 0});
  hosts[1].work.work.utilization = 0.0001;
  CHECK(shed().transfers.at(0).reason.ends_with("the target has load 0.00, 0 % busy"));
}

TEST_CASE_FIXTURE(Fleet, "a rebalance by work without moves says why") {
  using Texts = std::vector<std::string>;
  const Shed asked{RebalanceOptions()};
  set({12, 0});
  CHECK(shed(asked).warnings.empty());
  hosts[0].name = "n1";
  hosts[0].work.work = {0.76, 0.76};
  CHECK(shed(asked).warnings == Texts{"no active member is saturated, so no work moves; the "
                                      "busiest is n1, with load 0.76, 76 % busy"});

  set({1, 1, 0});
  hosts[0].name = "n1";
  hosts[1].name = "n2";
  const std::string dominant = " alone takes 100 % of a worker, and cannot be divided";
  CHECK(shed(asked).warnings == Texts{"n1 is saturated, but " + cart(0) + dominant,
                                      "n2 is saturated, but " + cart(1) + dominant});
}

TEST_CASE_FIXTURE(Fleet, "between saturated members, a round moves little") {
  set({6, 3, 3});
  CHECK(after() == Counts{4, 4, 4});
  set({18, 2});
  CHECK(after() == Counts{15, 5});
  set({5, 4, 4});
  CHECK(after() == Counts{5, 4, 4});
  CHECK(why() == "no other member has workers to spare");
  // The queue happens to be on one of two members with the same work.
  set({50, 50});
  hosts[1].work.work.load = 3;
  CHECK(after() == Counts{50, 50});
}

TEST_CASE_FIXTURE(Fleet, "shedding ends for any division of equal grains, and leaves them even") {
  for (std::size_t code = 0; code < 1'000; ++code) {
    Counts counts = {code % 10, code / 10 % 10, code / 100};
    for (int round = 0; round < 6; ++round) {
      set(counts);
      const Counts next = after();
      CHECK(std::ranges::max(next) <= std::ranges::max(counts));
      counts = next;
    }
    set(counts);
    CHECK(shed().transfers.empty());
    CHECK(std::ranges::max(counts) - std::ranges::min(counts) <= 1);
  }
}

TEST_CASE_FIXTURE(Fleet, "a member that is not saturated sheds nothing") {
  set({12, 0});
  hosts[0].work.work = {1.5, 0.7};
  CHECK(shed().transfers.empty());
}

TEST_CASE_FIXTURE(Fleet, "a dominant grain stays, and the others leave it") {
  set({2, 0});
  hosts[0].work.busiest[0].workers = 0.9;
  hosts[0].work.busiest[1].workers = 0.1;
  REQUIRE(shed().transfers.size() == 1);
  CHECK(shed().transfers[0].request.names == std::vector{cart(1)});
  set({1, 0});
  CHECK(after() == Counts{1, 0});
  CHECK(why() == "grain/cart/0 alone takes 100 % of a worker, and cannot be divided");
}

TEST_CASE_FIXTURE(Fleet, "work goes only to members that the rules allow") {
  set({12, 0, 0});
  MemberStatus& last = hosts[2].status;
  SUBCASE("cordon") {
    last.state = NodeState::cordoned;
  }
  SUBCASE("drain") {
    last.state = NodeState::draining;
  }
  SUBCASE("weight") {
    last.weight = 0;
  }
  SUBCASE("policy") {
    rules.policies["cart"].exclude = {"2"};
  }
  SUBCASE("kind") {
    last.grain_kinds.clear();
  }
  SUBCASE("database") {
    last.lacks_database = true;
  }
  SUBCASE("overload") {
    last.is_overloaded = true;
  }
  SUBCASE("no report") {
    hosts[2].work = {};
  }
  SUBCASE("version") {
    hosts[0].status.app_version = hosts[1].status.app_version = "2";
    last.app_version = "1";
  }
  CHECK(after() == Counts{6, 6, 0});
}

TEST_CASE_FIXTURE(Fleet, "a target of half the weight gets half the work") {
  set({12, 0});
  hosts[1].status.weight = 50;
  CHECK(after() == Counts{8, 4});
}

TEST_CASE_FIXTURE(Fleet, "grains that may not move by themselves stay, and the reason is known") {
  set({2, 0});
  wire::GrainLoad& load = hosts[0].grain_loads[0];
  std::string reason = "the hash of its name chooses its node";
  SUBCASE("hash by policy") {
    rules.policies["cart"].strategy = Strategy::hash;
  }
  SUBCASE("hash by option") {
    load.is_placed_by_hash = true;
  }
  SUBCASE("never") {
    load.is_movable = false;
    reason = "the options of the kind forbid it";
  }
  SUBCASE("not durable") {
    load.needs_consent = true;
    reason = "they are not durable and would lose their state; --kind moves them";
    CHECK(after({RebalanceOptions{.kind = "Cart"}}) == Counts{1, 1});
  }
  SUBCASE("node zones") {
    hosts[0].node.zone = "a";
    hosts[1].node.zone = "b";
    SUBCASE("preferred") {
      rules.policies["cart"].zones.prefer = {"a"};
    }
    SUBCASE("spread") {
      rules.policies["cart"].zones.spreads = true;
    }
    reason = "the policy keeps it in its node zone";
  }
  SUBCASE("pins") {
    rules.pins = {{cart(0), "0"}, {cart(1), "0"}};
    reason = "it is pinned to 0";
  }
  CHECK(after() == Counts{2, 0});
  CHECK(why() == "grain/cart/0 stays: " + reason);
}

TEST_CASE_FIXTURE(Fleet, "other grains move in the place of one that has just moved") {
  set({2, 0});
  exempt = {cart(0)};
  CHECK(shed().transfers.at(0).request.names == std::vector{cart(1)});
}

TEST_CASE_FIXTURE(Fleet, "busy spawned actors move only for an operator") {
  set({4, 0});
  hosts[1].kinds = {"worker"};
  for (BusyActor& busy : hosts[0].work.busiest) {
    busy = {"w" + std::to_string(actors.size()), "worker", false, busy.workers};
    actors.push_back({.name = busy.name, .kind = busy.kind, .node = hosts[0].id});
  }
  actors[0].is_relocatable = false;
  CHECK(shed().moves.empty());
  CHECK(why() == "w0 stays: spawned actors move only with `placement rebalance --by work`");
  const Plan asked = shed({RebalanceOptions()});
  REQUIRE(asked.moves.size() == 2);
  CHECK(asked.moves[0].name == "w1");
  CHECK(asked.moves[0].to == hosts[1].id);
  CHECK(asked.staying.at(0).name == "w0");
  CHECK(shed({RebalanceOptions{.max_moves = 1}}).moves.size() == 1);
  CHECK(shed({RebalanceOptions{.kind = "other"}}).moves.empty());
}

TEST_CASE_FIXTURE(Fleet, "absurd figures move a bounded amount of work") {
  constexpr double kInfinite = std::numeric_limits<double>::infinity();
  set({20, 0});
  hosts[1].work = {{-kInfinite, -kInfinite}, std::numeric_limits<std::size_t>::max()};
  CHECK(after() == Counts{4, 16});
  hosts[1].work.work.utilization = hosts[1].work.work.load =
      std::numeric_limits<double>::quiet_NaN();
  CHECK(after() == Counts{20, 0});

  set({1'000, 0, 0});
  hosts[0].work.work = {kInfinite, kInfinite};
  hosts[0].work.busiest[0].workers = kInfinite;
  CHECK(shed().transfers.size() == WorkReport::kMaxBusiest - 1);
}

TEST_CASE_FIXTURE(Fleet, "a new member gets its share of calls with a Zipf distribution") {
  std::vector<double> demands;
  for (int rank = 1; rank <= 10'000; ++rank) demands.push_back(1.0 / rank);
  for (unsigned seed = 0; seed < 5; ++seed) {
    std::mt19937 random(seed);
    set_members(4);
    homes.clear();
    while (homes.size() < demands.size()) homes.push_back(random() % 3);
    for (int round = 0; round < 4; ++round) {
      set_shared(demands);
      carry_out(shed());
    }
    CHECK(set_shared(demands) < 1.2);
  }
}

TEST_CASE_FIXTURE(Fleet, "no grain moves more than twice in half an hour of shifting work") {
  for (const int period : {1, 25, 90, 300, 1'800}) {
    std::mt19937 random(7);
    set_members(3);
    homes.assign(24, 0);
    std::vector<double> demands(homes.size());
    ShedPacer pacer;
    std::map<std::string, int> moves;
    for (int second = 0; second < 1'800; ++second) {
      const TimePoint now = TimePoint() + std::chrono::seconds(second);
      if (second % period == 0)
        for (double& demand : demands) demand = random() % 4 == 0 ? 20 : 1;
      set_shared(demands);
      const std::set<MemberId> sources = pacer.observe(view(), now);
      if (sources.empty()) continue;
      exempt = pacer.staying_grains(now);
      const Plan planned = shed({.sources = sources});
      carry_out(planned);
      for (const GrainTransfer& move : planned.transfers) {
        pacer.note_move(move.request.names[0], now);
        CHECK(++moves[move.request.names[0]] <= 2);
      }
      pacer.rest(now);
    }
    CHECK_FALSE(moves.empty());
  }
}

TEST_CASE_FIXTURE(Fleet, "a round is due when a saturated member has stayed above the mean") {
  set_members(3);
  ShedPacer pacer;
  const TimePoint start;
  const auto is_due = [&](Duration at) { return !pacer.observe(view(), start + at).empty(); };
  hosts[0].status.work = {12, 1};
  CHECK_FALSE(is_due(0s));
  CHECK_FALSE(is_due(4s));
  CHECK(pacer.observe(view(), start + 5s) == std::set{member_id(0)});

  SUBCASE("a rest") {
    pacer.rest(start + 5s);
  }
  SUBCASE("a pause") {
    pacer.pause();
  }
  SUBCASE("a dip") {
    hosts[0].status.work = {1, 0.7};
    CHECK_FALSE(is_due(6s));
    hosts[0].status.work = {12, 1};
  }
  CHECK_FALSE(is_due(8s));
  CHECK_FALSE(is_due(12s));
  CHECK(is_due(13s));

  hosts[1].status.work = hosts[2].status.work = {10, 0.95};
  CHECK_FALSE(is_due(14s));
}

TEST_CASE_FIXTURE(Fleet, "a round is due for one idle member among many saturated ones") {
  set_members(20);
  for (Host& host : hosts) host.status.work = {8, 1};
  ShedPacer pacer;
  const TimePoint start;
  pacer.observe(view(), start);
  CHECK(pacer.observe(view(), start + 5s).empty());
  hosts.back().status.work = {};
  pacer.observe(view(), start + 6s);
  CHECK(pacer.observe(view(), start + 11s).size() == 19);
}

TEST_CASE_FIXTURE(Fleet, "work that had ended before the wait for a round moves no grain") {
  // Four grains had shared the worker of the first member, and then a fifth took all of it.
  const auto moves_after = [&](std::chrono::duration<double> idle) {
    set({4, 0, 0});
    const double rest = std::exp(-idle / goakt::internal::WorkMeter::kTimeConstant);
    std::vector<BusyActor>& busiest = hosts[0].work.busiest;
    for (BusyActor& grain : busiest) grain.workers *= rest;
    busiest.insert(busiest.begin(), {cart(4), "cart", true, 1 - rest});
    hosts[0].work.work.load = 1 + 3 * rest;
    return shed().transfers.size();
  };
  CHECK(moves_after(ShedPacer::kPatience / 2) == 4);
  CHECK(moves_after(ShedPacer::kPatience) == 0);
}

TEST_CASE("a grain stays for two minutes, and after a second move for the rest of half an hour") {
  ShedPacer pacer;
  const TimePoint start;
  pacer.note_move("a", start);
  CHECK(pacer.staying_grains(start + 119s).contains("a"));
  CHECK(pacer.staying_grains(start + 121s).empty());
  pacer.note_move("a", start + 5min);
  pacer.rest(start + 29min);
  CHECK(pacer.staying_grains(start + 29min).contains("a"));
  CHECK(pacer.staying_grains(start + 31min).empty());
  pacer.note_move("a", start + 31min);
  CHECK(pacer.staying_grains(start + 34min).contains("a"));
}

TEST_CASE("a grain that has missed its target may move again at once, but not a third time") {
  ShedPacer pacer;
  const TimePoint start;
  pacer.note_move("a", start, /*is_misplaced=*/true);
  CHECK(pacer.staying_grains(start + ShedPacer::kRest).empty());
  pacer.note_move("a", start + 20s, /*is_misplaced=*/true);
  CHECK(pacer.staying_grains(start + 29min).contains("a"));
  CHECK(pacer.staying_grains(start + 31min).empty());
}

TEST_CASE_FIXTURE(Fleet, "the members are not calm while they change or differ") {
  set_members(3);
  hosts[1].status.state = NodeState::cordoned;
  REQUIRE(is_cluster_calm(view()));
  Host& last = hosts[2];
  SUBCASE("joining") {
    last.standing = Standing::no_session;
  }
  SUBCASE("silent") {
    last.status.sequence = 0;
  }
  SUBCASE("suspect") {
    last.gossip.liveness = Liveness::suspect;
  }
  SUBCASE("draining") {
    last.status.state = NodeState::draining;
  }
  SUBCASE("leaving") {
    last.status.state = NodeState::leaving;
  }
  SUBCASE("version") {
    last.status.app_version = "2";
  }
  SUBCASE("GoAkt (Go)") {
    last.abilities.moves_actors = false;
  }
  CHECK_FALSE(is_cluster_calm(view()));
}

}  // namespace work_plan_test
