#include "goakt/node/operations/maintenance.h"
#include "goakt/testkit/cluster/process.h"

#include <doctest/doctest.h>

#include <cstddef>

namespace testkit_lasting_rules_test {

using goakt::TestCluster;
using goakt::cluster::NodeState;
using goakt::testkit::ClusterAccess;

goakt::operations::Maintenance& maintenance(TestCluster& cluster, std::size_t node) {
  return ClusterAccess::process(cluster, node).maintenance();
}

goakt::cluster::MemberStatus status(TestCluster& cluster, std::size_t node) {
  return maintenance(cluster, node).placement().states()->own();
}

void lose_all_but_the_database(TestCluster& cluster) {
  for (std::size_t node = 0; node < cluster.size(); ++node) cluster.crash(node);
  ClusterAccess::site(cluster).servers.clear_registry();
  for (std::size_t node = 0; node < cluster.size(); ++node) cluster.restart(node);
}

TEST_CASE("the database restores weights and cordons, but neither drains nor removed cordons") {
  TestCluster cluster(1, {}, [](goakt::Plugin&) {});
  cluster.drain(2);
  REQUIRE(maintenance(cluster, 0).set_weight(7).has_value());
  REQUIRE(maintenance(cluster, 1).cordons().cordon({"ada", "new disk"}).has_value());
  lose_all_but_the_database(cluster);
  CHECK(status(cluster, 0).weight == 7);
  CHECK((status(cluster, 1).state == NodeState::cordoned));
  CHECK(status(cluster, 1).reason == "new disk");
  CHECK((status(cluster, 2).state == NodeState::active));

  cluster.uncordon(1);
  lose_all_but_the_database(cluster);
  CHECK((status(cluster, 1).state == NodeState::active));
}

TEST_CASE("without the database, only cordons change, and they are saved when it returns") {
  TestCluster cluster(1, {.nodes = 1}, [](goakt::Plugin&) {});
  const auto is_saved = [&] {
    return ClusterAccess::process(cluster, 0).services().records()->unsaved_reason().empty();
  };
  REQUIRE(maintenance(cluster, 0).set_weight(7).has_value());
  cluster.disconnect_database(0);
  CHECK(!maintenance(cluster, 0).set_weight(8).has_value());
  REQUIRE(maintenance(cluster, 0).cordons().cordon({}).has_value());
  CHECK(status(cluster, 0).weight == 7);
  CHECK(!is_saved());
  cluster.heal();
  cluster.run_until(is_saved);

  cluster.disconnect_database(0);
  lose_all_but_the_database(cluster);
  CHECK(status(cluster, 0).weight == 100);
  cluster.heal();
  cluster.run_until([&] { return status(cluster, 0).weight == 7; });
  CHECK((status(cluster, 0).state == NodeState::cordoned));
}

}  // namespace testkit_lasting_rules_test
