#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/strand.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/node/cluster_services.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The hand-over of grains that a request names.
namespace busy_grains_test {

using namespace std::chrono_literals;
using goakt::GrainId;
using goakt::Result;
using goakt::TestCluster;
using goakt::cluster::Host;
using goakt::cluster::PlacementService;
using Number = google::protobuf::Int64Value;
using Jam = google::protobuf::BoolValue;

class Turnstile final : public goakt::Durable<Number> {
  Number pass(const Number&) {
    change().set_value(state().value() + 1);
    return state();
  }

  // Replies with true unless it is interrupted.
  goakt::Task<Jam> jam(const Jam&, goakt::ReceiveContext& ctx) {
    const goakt::Status woken = co_await ctx.sleep(1s);
    Jam reply;
    reply.set_value(woken.has_value());
    co_return reply;
  }

 public:
  static constexpr std::string_view kind = "turnstile";
  static constexpr auto handles = goakt::handlers(&Turnstile::pass, &Turnstile::jam);
};

void turnstiles(goakt::Plugin& plugin) {
  plugin.grain<Turnstile>({.deactivate_after = 0s});
}

PlacementService& placement_of(TestCluster& cluster, std::size_t node) {
  return goakt::testkit::ClusterAccess::process(cluster, node).services().placement();
}

// Runs a coroutine on node 1, and the cluster until that has ended.
template <class T, class Begin>
T await_on_node(TestCluster& cluster, const Begin& begin) {
  const goakt::RemoteAccess runtime(cluster.node(1).system());
  const auto strand = std::make_shared<goakt::coro::Strand>(
      runtime.clock(),
      goakt::Executor([runtime](goakt::Duration delay, std::function<void()> task) {
        runtime.tasks().after(delay, std::move(task));
      }));
  std::optional<Result<T>> result;
  strand->serve<T>([&](Result<T> ended) { result = std::move(ended); }, begin);
  cluster.run_until([&] { return result.has_value(); });
  strand->close();
  REQUIRE(result->has_value());
  return **std::move(result);
}

goakt::coro::Task<Result<std::vector<Host>>> hosts_with_work(const PlacementService& placement) {
  auto query = placement.query_work();
  co_return co_await query;
}

TEST_CASE("the query for work gets the grains of each member too") {
  TestCluster cluster(1, {.nodes = 2}, turnstiles);
  cluster.node(0).ask<Number>(GrainId("turnstile", "a"), Number());
  const auto hosts = await_on_node<std::vector<Host>>(
      cluster, [&] { return hosts_with_work(placement_of(cluster, 1)); });
  REQUIRE(hosts.size() == 2);
  CHECK(hosts[0].grain_loads.at(0).active + hosts[1].grain_loads.at(0).active == 1);
  for (const Host& host : hosts) CHECK(host.work.work == goakt::NodeWork());
}

TEST_CASE("a named grain moves although it has a backlog, and keyed calls stay exact") {
  goakt::with_seeds(5, {.nodes = 2}, turnstiles, [](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    constexpr int kCalls = 50;
    const GrainId busy("turnstile", "busy@example.com");
    const GrainId other("turnstile", "other");
    for (const GrainId& id : {busy, other}) cluster.node(0).ask<Number>(id, Number());

    auto jammed = cluster.node(0).begin_ask<Jam>(busy, Jam());
    // Each call is made twice.
    std::vector<goakt::TestAsk<Number>> asks;
    for (int i = 0; i < 2 * kCalls; ++i)
      asks.push_back(
          cluster.node(0).begin_ask<Number>(busy, goakt::Message::of(Number()).with_attributes(
                                                      {.idempotency_key = std::to_string(i / 2)})));
    const goakt::cluster::ClusterView source = placement_of(cluster, 0).view();
    const goakt::cluster::ClusterView target = placement_of(cluster, 1).view();
    const goakt::cluster::GrainTransfer transfer{
        source.self().status,
        {.kind = "turnstile",
         .target = target.self().id.text(),
         .count = 3,
         .names = {busy.text(), "grain/turnstile/inactive", "no grain"}}};
    CHECK(await_on_node<std::uint64_t>(
              cluster, [&] { return placement_of(cluster, 1).transfer(transfer, {}); }) == 1);

    CHECK(jammed.get().value());
    CHECK(cluster.node_of(busy) == 1);
    CHECK(cluster.node_of(other) == 0);
    for (std::size_t i = 0; i < asks.size(); ++i)
      CHECK(asks[i].get().value() == static_cast<std::int64_t>(i / 2 + 2));
    CHECK(cluster.node(0).ask<Number>(busy, Number()).value() == kCalls + 2);
  });
}

TEST_CASE("a named grain stays if it is pinned") {
  TestCluster cluster(1, {.nodes = 1}, turnstiles);
  const GrainId pinned("turnstile", "pinned");
  const GrainId unpinned("turnstile", "unpinned");
  for (const GrainId& id : {pinned, unpinned}) cluster.node(0).ask<Number>(id, Number());
  const auto rules = std::make_shared<goakt::cluster::PlacementRules>();
  rules->pins[pinned.text()] = "n1";
  const auto hand_over = std::make_shared<goakt::cluster::GrainHandOver>(cluster.node(0).system());
  hand_over->transfer({"turnstile", "member", 2, 0, {pinned.text(), unpinned.text()}}, rules,
                      /*keeps_busiest=*/true, [](std::uint64_t) {});
  cluster.advance(1s);
  CHECK(hand_over->take_batch(pinned) == nullptr);
  CHECK(hand_over->take_batch(unpinned) != nullptr);
}

}  // namespace busy_grains_test
