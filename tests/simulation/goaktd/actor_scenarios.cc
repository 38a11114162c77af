// Failovers and moves of spawned actors. The actors themselves check that none runs twice.

#include "goakt/cluster/timing.h"
#include "tests/simulation/goaktd/actors.h"
#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

// The leader is the oldest member.
Node& oldest_of(const Nodes& nodes) {
  const std::string leader = nodes.front()->get("/v1/cluster").body.text("leader");
  const auto found = std::ranges::find(nodes, leader, &Node::name);
  if (found == nodes.end()) violation("the leader is " + leader);
  return **found;
}

// Returns the nodes that have the role of that one, and the others.
std::pair<Nodes, Nodes> divide_by_role(const Nodes& nodes, const Node& example) {
  std::pair<Nodes, Nodes> both;
  const std::string role = actors::role_of(example.host());
  for (Node* const node : nodes)
    (actors::role_of(node->host()) == role ? both.first : both.second).push_back(node);
  return both;
}

void await_actors(Duration limit, const Nodes& nodes) {
  within(limit, "the actors run", [&] { return actors::missing(nodes); });
}

void expect_singleton_on_oldest(const Nodes& nodes) {
  if (const Node& oldest = oldest_of(nodes); actors::node_of("singleton", nodes) != &oldest)
    violation("the singleton does not run on " + oldest.name());
}

// Kills the oldest node until `survivors` are left. Each failover may take `limit`.
void kill_oldest_nodes(Nodes nodes, std::size_t survivors, Duration limit) {
  for (const Node* node : nodes) actors::spawn(*node, {"singleton", true});
  while (nodes.size() > survivors) {
    // An earlier crash would cast suspicion on the actors that the node has just taken over.
    os::sleep(goakt::cluster::kTakeoverProbation + 1s);
    expect_singleton_on_oldest(nodes);
    Node& oldest = oldest_of(nodes);
    oldest.kill();
    std::erase(nodes, &oldest);
    await_actors(limit, nodes);
  }
}

// A crash on another machine looks like a split, which the majority wins.
void crashes(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  kill_oldest_nodes(cluster.nodes(), 2, 7s);
}

// The kernel proves these crashes, so even the last of three nodes continues, and without a wait.
void crashes_on_one_machine(Deployment& cluster) {
  for (const Node* node : cluster.nodes()) actors::spawn(*node, {"actor-of-" + node->name()});
  kill_oldest_nodes(cluster.nodes(), 1, 3s);
}

// A successor at the same address proves the crash.
void crash_and_restart(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  os::sleep(goakt::cluster::kTakeoverProbation + 1s);
  Node& oldest = oldest_of(cluster.nodes());
  oldest.kill();
  oldest.start();
  await_actors(4s, cluster.nodes());
}

// The node resumes while its session in the map is still valid, so only the resolver holds it back.
void frozen_node(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  os::sleep_up_to(4s);
  Node& oldest = oldest_of(cluster.nodes());
  oldest.freeze();
  await_actors(20s, without(cluster.nodes(), oldest));
  oldest.resume();
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
}

// A Condition: none of the nodes is ready or runs an actor.
std::string remaining(const Nodes& losers) {
  for (const Node* node : losers)
    if (node->unreadiness().empty()) return node->name() + " is ready";
  return actors::left_on(losers);
}

void heal_network(Deployment& cluster) {
  note("the network heals");
  os::Network::instance().heal();
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
}

// To each side, the other one looks like crashed processes on machines that run.
void rejected_node(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  os::sleep_up_to(3s);
  Node& oldest = oldest_of(cluster.nodes());
  const Nodes others = without(cluster.nodes(), oldest);
  for (const Node* other : others) reject_between(oldest.host(), other->host());
  reject_between(oldest.host(), cluster.first_server.host());
  await_actors(8s, others);
  throughout(25s, "the rejected node stays out",
             [&] { return oldest.unreadiness().empty() ? "it is ready" : ""; });
  heal_network(cluster);
}

void restart_while_cut_off(Deployment& cluster) {
  actors::spawn(*cluster.nodes().front(), {"singleton", true});
  Node& lone = *pick(cluster.nodes());
  const Nodes others = without(cluster.nodes(), lone);
  separate({&lone}, others);
  os::sleep_up_to(30s);
  os::random().chance(0.5) ? lone.kill() : lone.power_off();
  // Either its seeds or its memory must suffice.
  if (os::random().chance(0.5)) {
    note("it has lost its data directory");
    std::filesystem::remove_all(lone.name());
    lone.start();
  } else {
    lone.start({"--discovery.static.hosts=" + os::address_text(lone.host()) + ":3322"});
  }
  os::sleep(2s);
  throughout(40s, "the lone node waits, and names the remedy", [&] {
    const std::string reason = lone.unreadiness();
    if (reason.empty()) actors::try_spawn(lone, {"singleton", true});
    return reason.find("minimum-peers-quorum=1") == std::string::npos ? "it says " + reason : "";
  });
  await_actors(1s, others);
  heal_network(cluster);
}

// The time of the map is that of its members, so a jump lets sessions expire although they are
// renewed. That must free no name, whether or not its actor would be relocated.
void clock_jumps(Deployment& cluster) {
  const Nodes& nodes = cluster.nodes();
  actors::spawn_assortment(nodes);
  std::vector<actors::Actor> spawned{{"actor"}, {"odd-actor"}, {"even-actor"}};
  std::vector<std::string> grains;
  for (const Node* node : nodes) {
    spawned.push_back({.name = "fixed-by-" + node->name(), .is_relocatable = false});
    actors::spawn(*node, spawned.back());
    if (!actors::try_visit(*node, grains.emplace_back("of-" + node->name())))
      violation("a grain has not replied");
  }
  await_actors(1s, nodes);
  const int starts = actors::starts();
  for (Node* const node : {&oldest_of(nodes), pick(nodes), pick(nodes)}) {
    os::sleep_up_to(10s);
    const bool is_forward = node->host().clock_error == Duration() || os::random().chance(0.5);
    note("the clock of " + node->name() + (is_forward ? " jumps forward" : " jumps back"));
    node->host().clock_error += is_forward ? 1min : -2min;
    throughout(
        20s, "no actor starts again",
        [&] {
          for (const actors::Actor& actor : spawned) actors::try_spawn(*pick(nodes), actor);
          for (const std::string& grain : grains) actors::try_visit(*pick(nodes), grain);
          return actors::starts() == starts ? "" : "one has";
        },
        200ms);
    within(10s, "the actors serve", [&] { return actors::unserved(nodes); });
  }
}

void even_split(Deployment& cluster) {
  actors::spawn_assortment(cluster.nodes());
  os::sleep_up_to(3s);
  const auto [winners, losers] = divide_by_role(cluster.nodes(), oldest_of(cluster.nodes()));
  separate(winners, losers);
  const auto remaining_loser = [&nodes = losers] { return remaining(nodes); };
  within(10s, "the half without the oldest has stopped its actors", remaining_loser);
  within(30s, "the other half serves", [&nodes = winners] { return actors::unserved(nodes); });
  throughout(15s, "the losers stay out", remaining_loser);
}

// The timeout is 12 seconds, which is longer than gossip needs to declare a member dead.
void split_with_lease_in_etcd(Deployment& cluster) {
  Node* const one = cluster.nodes().front();
  Node* const other = cluster.nodes().back();
  actors::spawn_assortment(cluster.nodes());
  await_actors(1s, cluster.nodes());
  separate({one}, {other});
  const int starts = actors::starts();
  throughout(
      12s, "no actor is taken over", [&] { return actors::starts() == starts ? "" : "one is"; },
      500ms);
  os::sleep(2s);
  const bool is_ready = one->unreadiness().empty();
  if (is_ready && other->unreadiness().empty()) violation("both sides are ready");
  await_actors(15s, {is_ready ? one : other});
}

// Each record has one copy, so each crash loses some of them.
void singletons_without_records(Deployment& cluster) {
  Node& oldest = oldest_of(cluster.nodes());
  const auto [alike, hosts] = divide_by_role(cluster.nodes(), oldest);
  const std::string role = actors::role_of(hosts.front()->host());
  const auto name = [](int number) { return "singleton-" + std::to_string(number); };
  constexpr int kSingletons = 12;
  for (int i = 0; i < kSingletons; ++i) actors::spawn(oldest, {name(i), true, role});
  Node& bystander = *without(alike, oldest).front();
  bystander.kill();
  // Without the role, these requests go to the oldest node.
  for (int i = 0; i < kSingletons; ++i)
    if (actors::try_spawn(oldest, {name(i), true})) violation(name(i) + " was spawned again");
  os::sleep(5s);
  await_actors(20s, hosts);
  Node& host = *actors::node_of(name(0), hosts);
  host.kill();
  // If the map has also lost its identity, no name can be claimed for the duration of a session.
  await_actors(40s, without(hosts, host));
}

// The coordinator has its session and gets all gossip, but cannot call the only node that has the
// role of a failed one.
void coordinator_cut_off(Deployment& cluster) {
  Node& oldest = oldest_of(cluster.nodes());
  const Nodes hosts = divide_by_role(cluster.nodes(), oldest).second;
  actors::spawn(oldest, {"actor", false, actors::role_of(hosts.front()->host())});
  await_actors(1s, hosts);
  Node& host = *actors::node_of("actor", hosts);
  separate({&oldest}, without(hosts, host));
  host.kill();
  await_actors(90s, without(hosts, host));
}

// Without a failure, actors keep their state, and tells keep their order.
void moves_and_drain(Deployment& cluster) {
  const Nodes& nodes = cluster.nodes();
  actors::spawn_assortment(nodes);
  await_actors(1s, nodes);
  Node& drained = *nodes.front();
  actors::start_counting(*nodes[1], "actor");
  actors::start_counting(*nodes[2], "odd-actor");
  for (Node* const target : {nodes[1], nodes[2], &drained}) {
    goakt::Json body;
    body.set("to", target->name());
    for (const std::string name : {"actor", "odd-actor"})
      nodes[1]->post("/v1/actors/" + name + "/move", body);
    within(2s, "the actor has moved",
           [&] { return actors::node_of("actor", {target}) ? "" : "it has not"; });
    if (actors::role_of(target->host()) == "odd")
      within(2s, "the other actor has moved, too",
             [&] { return actors::node_of("odd-actor", {target}) ? "" : "it has not"; });
  }
  drained.post("/v1/nodes/self/drain");
  within(2s, "the node is drained", [&] {
    for (const std::string name : {"actor", "odd-actor", "singleton", "odd-singleton"})
      if (actors::node_of(name, {&drained})) return "it has " + name;
    return std::string();
  });
  drained.stop();
  actors::stop_counting();
  within(5s, "the others serve", [&] { return actors::unserved(without(nodes, drained)); });
}

}  // namespace

std::vector<Scenario> actor_scenarios() {
  return {{"crashes", {.topology = Topology::majority, .nodes = 4}, crashes},
          {"crashes-on-one-machine", {.topology = Topology::one_machine}, crashes_on_one_machine},
          {"crash-and-restart", {}, crash_and_restart},
          {"rejected-node", {}, rejected_node},
          {"rejected-node-without-lease", {.topology = Topology::seeds}, rejected_node},
          {"restart-while-cut-off", {.topology = Topology::seeds}, restart_while_cut_off},
          {"clock-jumps", {.topology = Topology::seeds}, clock_jumps},
          {"frozen-node", {.topology = Topology::majority}, frozen_node},
          {"even-split",
           {.topology = Topology::majority,
            .nodes = 4,
            .flags = {"--cluster.split-brain.stable-after=3s"}},
           even_split},
          {"split-with-lease-in-etcd",
           {.nodes = 2,
            .flags = {"--cluster.split-brain.strategy=lease", "--cluster.split-brain.timeout=12s",
                      "--etcd.endpoints=http://10.0.0.200:2379"}},
           split_with_lease_in_etcd},
          {"singletons-without-records",
           {.topology = Topology::majority, .nodes = 4, .flags = {"--cluster.replica-count=1"}},
           singletons_without_records},
          {"coordinator-cut-off", {.topology = Topology::etcd, .nodes = 4}, coordinator_cut_off},
          {"moves-and-drain", {}, moves_and_drain}};
}

}  // namespace sim::goaktd
