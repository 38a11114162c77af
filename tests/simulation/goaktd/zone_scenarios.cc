// The loss of all nodes of a node zone.

#include "tests/simulation/goaktd/actors.h"
#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <chrono>
#include <string>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

// An actor returns only if a copy of its record is outside the zone. A zone has as many nodes as a
// record has copies, and with many seeds those are neighbours in the ring.
void loss_of_zone(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  for (int i = 0; i < 40; ++i)
    actors::spawn(*pick(cluster.nodes()), {"actor-" + std::to_string(i)});
  within(30s, "no partition moves", [&] {
    for (const Node* node : cluster.nodes())
      if (const Reply reply = node->get("/v1/cluster");
          reply.status != 200 || reply.body.count("partitions.moving") != 0)
        return reply.text();
    return std::string();
  });
  os::sleep(10s);

  const Nodes zone = cluster.zone_of(*pick(cluster.nodes()));
  const auto fail = os::random().chance(0.5) ? &Node::kill : &Node::power_off;
  Nodes survivors = cluster.nodes();
  for (Node* const node : zone) {
    (node->*fail)();
    std::erase(survivors, node);
  }
  within(60s, "the other zones serve all actors", [&] { return actors::unserved(survivors); });
  within(30s, "they serve all grains", [&] { return cluster.unserved(survivors); });
  for (Node* const node : zone) node->start();
  within(90s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
}

// Gossip alone can take twice as long, because each member probes one other at a time.
void repeated_cuts(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  for (int round = 0; round < 2; ++round) {
    os::sleep(1s);
    os::sleep_up_to(2s);
    const Node* const host = actors::node_of("actor", cluster.nodes());
    if (host == nullptr) violation("the actor does not run");
    const Nodes zone = cluster.zone_of(*host);
    Nodes survivors = cluster.nodes();
    for (Node* const node : zone) std::erase(survivors, node);
    separate(zone, survivors);
    within(8s, "the other zones run all actors", [&] { return actors::missing(survivors); });
    os::Network::instance().heal();
    within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
  }
}

}  // namespace

std::vector<Scenario> zone_scenarios() {
  return {{"loss-of-zone",
           {.topology = Topology::majority,
            .nodes = 6,
            .flags = {"--cluster.replica-count=2"},
            .zones = 3},
           loss_of_zone},
          {"repeated-cuts-of-zones",
           {.topology = Topology::majority, .nodes = 9, .zones = 3},
           repeated_cuts}};
}

}  // namespace sim::goaktd
