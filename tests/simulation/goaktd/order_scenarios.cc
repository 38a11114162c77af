// Grains move while they get tells, each of which must arrive once and in order.

#include "tests/simulation/goaktd/numbered.h"
#include "tests/simulation/goaktd/operation.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <chrono>
#include <string>

namespace sim::goaktd {

namespace {

void move_each_listener(const Nodes& nodes) {
  for (int grain = 0; grain < numbered::kGrains; ++grain) {
    Node& source = *numbered::node_of(grain, nodes);
    const Node& target = *pick(without(nodes, source));
    // A sender may activate the grain itself, so the operation can fail.
    Operation(source, numbered::path_of(grain) + "/move", {{"to", target.name()}}).await_end();
  }
  numbered::await_progress();
}

// The senders are on the source, on the target and on a third node.
void tells_to_moving_grains(Deployment& cluster) {
  numbered::begin(cluster.nodes());
  for (int round = 0; round < 3; ++round) move_each_listener(cluster.nodes());
  numbered::finish();
}

// A sender's new node does not know where its earlier tells went.
void tells_of_moving_grains(Deployment& cluster) {
  numbered::begin_with_relays(cluster.nodes());
  for (int round = 0; round < 3; ++round) {
    numbered::move_relays(cluster.nodes());
    move_each_listener(cluster.nodes());
  }
  numbered::finish();
}

// The grains move to their gateways and away from them. Then a drain changes the gateways, too.
void tells_through_standby(Deployment& world) {
  const Nodes serving = world.site(0);
  numbered::begin(world.site(1), "fra");
  for (int round = 0; round < 2; ++round) move_each_listener(serving);
  Node& drained = *numbered::node_of(0, serving);
  Operation(drained, "/v1/nodes/self/drain").expect_success();
  // The standby asks for the states of its gateways once a second.
  os::sleep(std::chrono::milliseconds(1500));
  numbered::await_progress();
  uncordon(drained);
  numbered::finish();
}

}  // namespace

std::vector<Scenario> order_scenarios() {
  return {{"tells-to-moving-grains", {}, tells_to_moving_grains},
          {"tells-of-moving-grains", {}, tells_of_moving_grains},
          {"tells-through-standby",
           {.topology = Topology::datacenters, .nodes = 2},
           tells_through_standby}};
}

}  // namespace sim::goaktd
