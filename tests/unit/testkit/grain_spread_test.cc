#include "goakt/actor/grains/grain_access.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace grain_spread_test {

using namespace std::chrono_literals;
using goakt::GrainId;
using goakt::TestCluster;
using Counts = std::vector<std::size_t>;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

Text text(const std::string& value) {
  return goakt::make<Text>([&](Text& made) { made.set_value(value); });
}

struct Alarm {};

class Cart final : public goakt::Durable<Number> {
  Number add(const Number& m) {
    if (m.value() != 0) change().set_value(state().value() + m.value());
    return state();
  }

  goakt::Task<Text> obey(const Text& m, goakt::ReceiveContext& ctx) {
    if (m.value() == "timer") ctx.schedule(Alarm{}, 1h, "alarm");
    if (m.value() == "become") ctx.become(closed);
    if (m.value() != "wait") co_return m;
    const goakt::Status woken = co_await ctx.sleep(1min);
    if (!woken) co_return text("interrupted");
    co_return m;
  }

  void ring(const Alarm&) {}

 public:
  static constexpr std::string_view kind = "cart";
  static constexpr auto handles = goakt::handlers(&Cart::add, &Cart::obey, &Cart::ring);
  static constexpr auto closed = goakt::handlers(&Cart::add);
};

// It is not durable.
class Tally final : public goakt::Actor {
  Number add(const Number& m) { return number(value_ += m.value()); }

  std::int64_t value_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Tally::add);
};

goakt::TestPlugin carts(goakt::GrainOptions options = {}) {
  options.deactivate_after = 0s;
  return [options](goakt::Plugin& plugin) { plugin.grain<Cart>(options); };
}

GrainId grain(std::size_t index, std::string_view kind = "cart") {
  return GrainId(kind, std::to_string(index));
}

// Adds 1 to each grain, all at once.
void activate(TestCluster& cluster, std::size_t node, std::size_t count,
              std::string_view kind = "cart") {
  std::vector<goakt::TestAsk<Number>> asks;
  for (std::size_t i = 0; i < count; ++i)
    asks.push_back(cluster.node(node).begin_ask<Number>(grain(i, kind), number(1)));
  for (auto& ask : asks) ask.get();
}

Counts counts(TestCluster& cluster, std::string_view kind = "cart") {
  Counts all(cluster.size());
  for (std::size_t i = 0; i < cluster.size(); ++i)
    if (cluster.is_up(i))
      for (const auto& metric : goakt::GrainAccess(cluster.node(i).system()).metrics())
        if (metric.kind == kind) all[i] = metric.active;
  return all;
}

std::uint64_t activations(TestCluster& cluster) {
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < cluster.size(); ++i)
    for (const auto& metric : goakt::GrainAccess(cluster.node(i).system()).metrics())
      total += metric.activations;
  return total;
}

TEST_CASE("grains are spread after a rolling update, which fails no call, and then stay") {
  constexpr std::size_t kGrains = 60;
  const goakt::TestClusterOptions options{.settings = {{"cluster.app-version", "1"}}};
  goakt::with_seeds(3, options, carts(), [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    std::vector<std::int64_t> totals(kGrains, 1);
    activate(cluster, 2, kGrains);
    for (std::size_t node = 0; node < 3; ++node) {
      cluster.replace(node, {"2", carts()});
      activate(cluster, 0, kGrains);
      for (std::int64_t& total : totals) ++total;
    }
    REQUIRE(counts(cluster)[2] == 0);

    cluster.advance(14s);
    const goakt::TimePoint end = cluster.node(0).clock().now() + 3s;
    for (std::size_t call = 0; cluster.node(0).clock().now() < end; ++call) {
      const std::size_t i = cluster.random().below(kGrains);
      goakt::TestKit& caller = cluster.node(call % 3);
      CHECK(caller.ask<Number>(grain(i), number(1)).value() == ++totals[i]);
    }
    CHECK(counts(cluster)[2] != 0);  // The calls have met the moves.
    cluster.advance(10s);
    for (const std::size_t count : counts(cluster)) CHECK((count >= 16 && count <= 24));
    const std::uint64_t settled = activations(cluster);
    cluster.advance(2min);
    CHECK(activations(cluster) == settled);
  });
}

TEST_CASE("grains are spread at the configured rate, and only after a change of the members") {
  TestCluster cluster(1, {.nodes = 2, .settings = {{"cluster.grain-rebalance-rate", "5"}}},
                      carts());
  cluster.advance(20s);
  activate(cluster, 0, 60);
  cluster.advance(1min);
  CHECK(counts(cluster) == Counts{60, 0});

  cluster.stop(1);
  cluster.restart(1);
  cluster.run_until([&] { return counts(cluster)[1] != 0; }, 20s);
  cluster.advance(2s);
  CHECK(counts(cluster)[1] <= 12);
  cluster.advance(10s);
  CHECK(counts(cluster) == Counts{30, 30});
  CHECK(activations(cluster) == 90);
}

TEST_CASE("only grains that lose nothing are moved without a request") {
  const auto plugin = [](goakt::Plugin& kinds) {
    carts()(kinds);
    kinds.grain<Tally>("tally", {.deactivate_after = 0s});
    kinds.grain<Tally>("cache",
                       {.deactivate_after = 0s, .rebalancing = goakt::Rebalancing::always});
  };
  TestCluster cluster(1, {.nodes = 2}, plugin);
  for (const char* kind : {"cart", "tally", "cache"}) activate(cluster, 0, 20, kind);
  std::vector<goakt::TestAsk<Text>> waiting;
  for (std::size_t i = 0; i < 8; ++i) {
    cluster.node(0).ask<Text>(grain(i), text(i % 2 == 0 ? "timer" : "become"));
    waiting.push_back(cluster.node(0).begin_ask<Text>(grain(8 + i), text("wait"), 2min));
  }
  cluster.advance(30s);
  CHECK(counts(cluster, "tally") == Counts{20, 0});
  CHECK(counts(cluster, "cache") == Counts{10, 10});
  CHECK(counts(cluster) == Counts{16, 4});
  for (std::size_t i = 0; i < 16; ++i) CHECK(cluster.node_of(grain(i)) == 0);
  for (auto& ask : waiting) CHECK(ask.get().value() == "wait");
}

TEST_CASE("grains are spread only over the members that have their kind and role") {
  const goakt::TestClusterOptions options{.nodes = 4,
                                          .settings = {{"cluster.roles", "sales"}},
                                          .node_settings = {{0, {{"cluster.roles", "edge"}}}},
                                          .node_versions = {{1, {"", nullptr}}}};
  TestCluster cluster(1, options, carts({.actor = {.role = "sales"}}));
  activate(cluster, 3, 30);
  cluster.advance(30s);
  CHECK(counts(cluster) == Counts{0, 0, 15, 15});
}

TEST_CASE("a kind can forbid that its grains are spread") {
  TestCluster cluster(1, {}, carts({.rebalancing = goakt::Rebalancing::never}));
  activate(cluster, 0, 30);
  cluster.advance(30s);
  CHECK(counts(cluster) == Counts{30, 0, 0});
}

TEST_CASE("a single node with a newer version does not get all new grains") {
  const goakt::TestPlugin plugin = carts({.placement = goakt::Placement::round_robin});
  TestCluster cluster(
      1, {.settings = {{"cluster.app-version", "1"}}, .node_versions = {{2, {"2", plugin}}}},
      plugin);
  activate(cluster, 0, 30);
  CHECK(counts(cluster) == Counts{10, 10, 10});
}

TEST_CASE("eager grains leave a drained node for one that has been updated") {
  const goakt::TestPlugin plugin = carts({.eager = true});
  TestCluster cluster(1, {.settings = {{"cluster.app-version", "1"}}}, plugin);
  activate(cluster, 1, 30);
  cluster.replace(0, {"2", plugin});
  REQUIRE(counts(cluster) == Counts{0, 30, 0});
  cluster.drain(1);
  CHECK(counts(cluster) == Counts{30, 0, 0});
}

TEST_CASE("a call finds its grain although its own slow claim has lost against another") {
  const auto plugin = [](goakt::Plugin& kinds) { kinds.grain<Tally>("tally", {}); };
  TestCluster cluster(1, {.nodes = 2, .settings = {{"cluster.etcd.ttl", "60s"}}}, plugin);
  // Some of these delays end between the lookup and the claim.
  for (std::size_t i = 0; i < 24; ++i) {
    auto slow = cluster.node(0).begin_ask<Number>(grain(i, "tally"), number(1), 1min);
    cluster.advance(250us * static_cast<int>(i));
    cluster.isolate(0);
    auto fast = cluster.node(1).begin_ask<Number>(grain(i, "tally"), number(0), 1min);
    cluster.advance(3500ms);
    cluster.heal();
    CHECK(slow.get().value() == 1);
    cluster.advance(1s);
  }
}

TEST_CASE("least_load spreads a burst of activations") {
  const goakt::TestPlugin plugin = carts({.placement = goakt::Placement::least_load});
  goakt::with_seeds(3, {}, plugin, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    activate(cluster, 0, 90);
    CHECK(std::ranges::max(counts(cluster)) <= 36);
  });
}

TEST_CASE("with placement by hash, the node of a grain does not depend on who activates it") {
  std::set<std::vector<std::size_t>> placements;
  std::size_t caller = 0;
  const goakt::TestPlugin plugin = carts({.placement = goakt::Placement::hash});
  for (const std::uint64_t seed : {1U, 2U, 3U}) {
    TestCluster cluster(seed, {}, plugin);
    activate(cluster, caller++, 30);
    std::vector<std::size_t> nodes;
    for (std::size_t i = 0; i < 30; ++i) nodes.push_back(cluster.node_of(grain(i)).value());
    placements.insert(nodes);
    CHECK(std::ranges::min(counts(cluster)) > 0);
    cluster.finish();
  }
  CHECK(placements.size() == 1);
}

TEST_CASE("a node starts only if it has the dispatchers of its kinds") {
  const goakt::TestPlugin plugin = carts({.actor = {.dispatcher = "carts"}});
  CHECK_THROWS_WITH(TestCluster(1, {.nodes = 1}, plugin), doctest::Contains("no dispatcher"));
  TestCluster cluster(1, {.nodes = 1, .settings = {{"system.dispatchers", "carts=1"}}}, plugin);
  activate(cluster, 0, 1);
  cluster.finish();
}

}  // namespace grain_spread_test
