// Rounds of random faults. Besides what the clients and the actors check, a run must keep two
// rules:
//
// - Honesty: if calls through a node have failed for the whole of a long fault, that node is not
//   ready or its check fails.
// - Recovery: after each round, all nodes become healthy and all actors run, without an operator.

#include "tests/simulation/goaktd/actors.h"
#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <array>
#include <chrono>
#include <functional>
#include <utility>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

// Ends a fault.
using Repair = std::function<void()>;
using Fault = Repair (*)(Deployment&, Node& victim, Node& other);

Repair set_loss(const os::Host& from, const os::Host& to, double share, bool is_mutual) {
  const auto set = [&from, &to, is_mutual](double value) {
    os::Network::instance().set_loss(from, to, value);
    if (is_mutual) os::Network::instance().set_loss(to, from, value);
  };
  set(share);
  return [set] { set(0); };
}

Repair set_loss_to_nodes(Deployment& world, const Node& victim, double share) {
  std::vector<Repair> repairs;
  for (const Node* node : world.nodes())
    repairs.push_back(set_loss(victim.host(), node->host(), share, true));
  return [repairs] {
    for (const Repair& repair : repairs) repair();
  };
}

PostgresServer& primary_of(Deployment& world) {
  return world.first_server.is_replica() ? world.second_server : world.first_server;
}

template <void (Node::*kBegin)()>
Repair restart(Deployment&, Node& victim, Node&) {
  (victim.*kBegin)();
  return [&] { victim.start(); };
}

Repair freeze(Deployment&, Node& victim, Node&) {
  victim.freeze();
  return [&] { victim.resume(); };
}

Repair break_link(Deployment&, Node& victim, Node& other) {
  note("the link between " + victim.name() + " and " + other.name() + " breaks");
  return set_loss(victim.host(), other.host(), 1, true);
}

Repair break_link_one_way(Deployment&, Node& victim, Node& other) {
  note("the link from " + victim.name() + " to " + other.name() + " breaks");
  return set_loss(victim.host(), other.host(), 1, false);
}

Repair lose_packets(Deployment& world, Node& victim, Node&) {
  note(victim.name() + " loses a fifth of its packets");
  return set_loss_to_nodes(world, victim, 0.2);
}

Repair partition(Deployment& world, Node& victim, Node&) {
  note(victim.name() + " loses its links to the other nodes");
  return set_loss_to_nodes(world, victim, 1);
}

Repair cut_from_database(Deployment& world, Node& victim, Node&) {
  note(victim.name() + " loses its link to the primary");
  return set_loss(victim.host(), primary_of(world).host(), 1, true);
}

Repair cut_from_etcd(Deployment& world, Node& victim, Node&) {
  note(victim.name() + " loses its link to etcd");
  return set_loss(victim.host(), world.etcd.host(), 1, true);
}

Repair stop_etcd(Deployment& world, Node&, Node&) {
  note("etcd stops");
  world.etcd.kill();
  return [&] { world.etcd.start(); };
}

Repair stop_database(Deployment& world, Node&, Node&) {
  note("the primary stops");
  PostgresServer& primary = primary_of(world);
  primary.stop();
  return [&] { primary.start(); };
}

Repair fail_over(Deployment& world, Node&, Node&) {
  note("the primary loses its power, and its replica is promoted");
  PostgresServer& former = primary_of(world);
  PostgresServer& next = &former == &world.first_server ? world.second_server : world.first_server;
  former.host().is_on = false;
  former.stop();
  next.promote();
  return [&] {
    former.host().is_on = true;
    former.follow(next, world.options.is_synchronous);
  };
}

constexpr std::array<Fault, 9> kFaultsOfNodes{&restart<&Node::kill>,
                                              &restart<&Node::stop>,
                                              &restart<&Node::power_off>,
                                              &freeze,
                                              &break_link,
                                              &break_link_one_way,
                                              &lose_packets,
                                              &partition,
                                              &cut_from_database};
constexpr std::array<Fault, 4> kFaultsOfServers{&cut_from_etcd, &stop_etcd, &stop_database,
                                                &fail_over};

template <class Items>
auto pick(const Items& items) {
  return items[os::random().below(items.size())];
}

void check_honesty(Deployment& world, const Node& node) {
  within(30s, node.name() + " serves, or says that something is wrong", [&] {
    const bool is_silent = node.unreadiness().empty() && node.findings().empty();
    return is_silent ? world.clients.unserved_by(node) : "";
  });
}

void run_round(Deployment& world) {
  Nodes others = world.nodes();
  Node& victim = *pick(others);
  std::erase(others, &victim);
  std::vector<Fault> faults{pick(kFaultsOfNodes)};
  if (os::random().chance(0.5)) faults.push_back(pick(kFaultsOfServers));
  if (os::random().chance(0.5)) std::swap(faults.front(), faults.back());
  std::vector<Repair> repairs;
  for (const Fault fault : faults) {
    os::sleep_up_to(4s);
    // The fault may meet this move in any of its steps.
    actors::move_any(*pick(others), *pick(world.site(0)));
    os::sleep_up_to(20ms);
    repairs.push_back(fault(world, victim, *pick(others)));
  }
  const bool is_long = os::random().chance(0.5);
  os::sleep_up_to(is_long ? 40s : 8s);
  if (is_long) check_honesty(world, *pick(others));
  if (os::random().chance(0.5)) std::swap(repairs.front(), repairs.back());
  for (const Repair& repair : repairs) {
    note("a fault ends");
    repair();
    os::sleep_up_to(2s);
  }
  within(90s, "all nodes are healthy", [&] { return world.unhealthy(world.nodes()); });
}

void run_rounds(Deployment& world) {
  actors::spawn_assortment(world.site(0));
  for (int round = 0; round < 2; ++round) run_round(world);
}

}  // namespace

std::vector<Scenario> random_faults() {
  return {{"one-url", {.topology = Topology::one_url}, run_rounds},
          {"majority", {.topology = Topology::majority}, run_rounds},
          {"etcd", {.topology = Topology::etcd}, run_rounds},
          {"datacenters", {.topology = Topology::datacenters, .nodes = 2}, run_rounds},
          // Members of this size read only samples of the table of nodes until something fails.
          {"one-url-of-nine", {.nodes = 9}, run_rounds}};
}

}  // namespace sim::goaktd
