#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <chrono>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

// One of the two ends has to go, and the others must then work for as long as the link is broken.
void broken_link(Deployment& cluster) {
  const Nodes& all = cluster.nodes();
  Node& one = *all.front();
  Node& other = *all.back();
  os::sleep_up_to(2s);
  note("the link between " + one.name() + " and " + other.name() + " drops all packets");
  os::Network::instance().cut(one.host(), other.host());
  const auto unserved = [&] {
    Nodes rest = all;
    std::erase(rest, one.unreadiness().empty() ? &other : &one);
    return cluster.unserved(rest);
  };
  os::sleep(10s);
  within(20s, "all nodes but one serve", unserved);
  throughout(40s, "they keep serving", unserved);
  os::Network::instance().heal();
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(all); });
}

void lone_survivor(Deployment& cluster) {
  Nodes lost = cluster.nodes();
  Node* const survivor = lost[os::random().below(lost.size())];
  std::erase(lost, survivor);
  for (Node* const node : lost) node->kill();
  within(10s, "the survivor serves", [&] { return cluster.unserved({survivor}); });
}

// The lease lasts as long as the longest timeout among the members, but not after that one has
// gone.
void long_timeout(Deployment& cluster) {
  Node& odd = *cluster.nodes().back();
  for (const char* timeout : {"60s", "4s"}) {
    odd.stop();
    odd.start({std::string("--cluster.split-brain.timeout=") + timeout});
    within(60s, odd.name() + " serves", [&] { return cluster.unserved({&odd}); });
  }
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
  for (Node* const node : cluster.nodes()) node->power_off();
  Node& successor = cluster.add_node("n4", {&cluster.first_server});
  successor.start();
  within(30s, "a new node serves", [&] { return cluster.unserved({&successor}); });
}

// Each call activates a new grain, and is not repeated.
void first_calls_while_partitions_move(Deployment& cluster) {
  bool is_moving = true;
  const pthread_t caller = os::start_thread(os::this_process(), [&] {
    for (int grain = 0; is_moving; ++grain, os::sleep(20ms))
      if (!cluster.nodes().front()->add("new-" + std::to_string(grain), 1))
        violation("the first call to new-" + std::to_string(grain) + " has failed");
  });
  Node& fourth = cluster.add_node("n4", {&cluster.first_server});
  fourth.start();
  within(20s, "n4 is ready", [&] { return fourth.unreadiness(); });
  cluster.nodes().back()->stop();
  os::sleep(2s);
  is_moving = false;
  os::join(caller);
}

}  // namespace

std::vector<Scenario> network_scenarios() {
  return {{"broken-link", {}, broken_link},
          {"broken-link-of-five", {.nodes = 5}, broken_link},
          {"lone-survivor", {.nodes = 5}, lone_survivor},
          {"first-calls-while-partitions-move", {}, first_calls_while_partitions_move},
          {"long-timeout", {}, long_timeout}};
}

}  // namespace sim::goaktd
