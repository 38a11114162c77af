#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <string>

namespace testkit_eager_grains_test {

using namespace std::chrono_literals;
using goakt::TestCluster;
using Ping = google::protobuf::BoolValue;

constexpr int kGrains = 12;

class Sentinel final : public goakt::Actor {
  Ping ping(const Ping& m) { return m; }

 public:
  static constexpr auto handles = goakt::handlers(&Sentinel::ping);
};

void sentinels(goakt::Plugin& plugin) {
  plugin.grain<Sentinel>("sentinel", {.deactivate_after = 0s, .eager = true});
}

goakt::GrainId sentinel(int index) {
  return {"sentinel", std::to_string(index)};
}

int count_on(TestCluster& cluster, std::size_t node) {
  int count = 0;
  for (int i = 0; i < kGrains; ++i) count += cluster.node_of(sentinel(i)) == node ? 1 : 0;
  return count;
}

void activate_on(TestCluster& cluster, std::size_t node) {
  for (int i = 0; i < kGrains; ++i) cluster.node(node).ask<Ping>(sentinel(i), Ping());
  REQUIRE(count_on(cluster, node) == kGrains);
}

TEST_CASE("eager grains: a drain ends when all have arrived, although a target is silent") {
  TestCluster cluster(1, {}, sentinels);
  activate_on(cluster, 1);
  cluster.isolate(2);
  cluster.drain(1);
  CHECK(count_on(cluster, 0) == kGrains);
  cluster.heal();
}

TEST_CASE("eager grains: they outlast a stop without a drain, unless they were deactivated") {
  TestCluster cluster(1, {.nodes = 2, .settings = {{"shutdown.drain", "false"}}}, sentinels);
  activate_on(cluster, 1);
  cluster.node(1).deactivate(sentinel(0));
  cluster.stop(1);
  cluster.advance(10s);
  CHECK(count_on(cluster, 0) == kGrains - 1);
  CHECK_FALSE(cluster.node_of(sentinel(0)));
}

TEST_CASE("eager grains: they wait until a member has their kind") {
  const goakt::TestVersion without{"", [](goakt::Plugin&) {}};
  TestCluster cluster(1, {.nodes = 2, .node_versions = {{0, without}}}, sentinels);
  activate_on(cluster, 1);
  cluster.stop(1);
  cluster.advance(20s);
  cluster.restart(1);
  cluster.run_until([&] { return count_on(cluster, 1) == kGrains; });
}

TEST_CASE("eager grains: a rolling update moves them to a node that has been updated") {
  TestCluster cluster(
      1, {.node_versions = {{0, {"1", sentinels}}, {1, {"1", sentinels}}, {2, {"1", sentinels}}}},
      sentinels);
  activate_on(cluster, 1);
  cluster.replace(2, {"2", sentinels});
  cluster.advance(2s);  // The members exchange their versions.
  REQUIRE(count_on(cluster, 1) == kGrains);
  cluster.stop(1);
  CHECK(count_on(cluster, 2) == kGrains);
}

}  // namespace testkit_eager_grains_test
