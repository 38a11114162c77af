// The balancing of work among nodes with one worker each. The callers check that keyed calls stay
// exact.

#include "tests/simulation/goaktd/operation.h"
#include "tests/simulation/goaktd/scenarios.h"
#include "tests/simulation/goaktd/work.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <string>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

constexpr Duration kHandlerTime = 50ms;
// Fewer calls make a long run cheaper.
constexpr Duration kLongHandlerTime = 125ms;

// After the start of a cluster, grains are spread by their counts, which must not pass for the
// balancing of work.
void outwait_spread() {
  os::sleep(20s);
}

work::Grains activate_on(const Node& node, int count, Deployment& cluster) {
  const work::Grains grains = work::activate(count, node, cluster.nodes());
  if (work::on(node, grains) != grains) violation("a grain has not started on " + node.name());
  return grains;
}

work::Grains activate_on_each(int count, Deployment& cluster) {
  work::Grains all;
  for (const Node* node : cluster.nodes())
    for (work::Grain* const grain : activate_on(*node, count, cluster)) all.push_back(grain);
  return all;
}

void await_division(Duration limit, const work::Grains& grains, const Nodes& nodes,
                    std::size_t most) {
  within(limit, "the work is divided", [&] { return work::crowded(grains, nodes, most); });
}

void expect_no_move(Duration period, const work::Grains& grains) {
  throughout(period, "no grain moves", [&] { return work::moved(grains); });
}

void await_finding(Duration limit, const Node& node, const std::string& text) {
  within(limit, "the check says: " + text, [&] {
    const std::string report = node.get("/v1/cluster/check").text();
    return report.find(text) == std::string::npos ? report : "";
  });
}

// The counts are equal at first, and each node becomes the hot spot in turn.
void shifting_hot_spots(Deployment& cluster) {
  outwait_spread();
  const work::Grains all = activate_on_each(12, cluster);
  for (auto first = all.begin(); first != all.end(); first += 12) {
    const work::Grains hot(first, first + 12);
    work::keep_busy(hot, kHandlerTime);
    await_division(60s, hot, cluster.nodes(), 5);
    os::sleep_up_to(10s);
    work::finish(hot);
  }
  within(0s, "the grains stay", [&] { return work::restless(all, cluster.nodes()); });
}

// Each hot spot lasts for 20 seconds, and its node must lose half of it early enough to double the
// rate. A call can activate a moving grain on another node than its target.
void brief_hot_spots(Deployment& cluster) {
  outwait_spread();
  const work::Grains all = activate_on_each(12, cluster);
  auto first = all.begin();
  for (Node* const source : cluster.nodes()) {
    const work::Grains hot(first, first + 12);
    first += 12;
    const TimePoint end = os::now() + 20s;
    work::keep_busy(hot, 10ms);
    await_division(10s, hot, {source}, 6);
    os::sleep(end - os::now());
    work::keep_busy(hot, 0ms);
  }
  within(0s, "the grains stay", [&] { return work::restless(all, cluster.nodes()); });
  work::finish(all);
}

// All calls enter through one idle node, whose `local` placement competes with the targets.
void callers_on_one_node(Deployment& cluster) {
  outwait_spread();
  const Nodes& nodes = cluster.nodes();
  const work::Grains grains = work::activate(12, *nodes[1], {nodes[2]});
  work::keep_busy(grains, kLongHandlerTime);
  await_division(90s, grains, nodes, 5);
  within(30s, "the events are true", [&] { return work::misreported(grains, nodes); });
  within(0s, "the grains stay", [&] { return work::restless(grains, nodes); });
  work::finish(grains);
}

// All nodes are saturated, and then only one, by a single grain.
void even_and_indivisible_work(Deployment& cluster) {
  outwait_spread();
  const work::Grains all = activate_on_each(4, cluster);
  work::keep_busy(all, kHandlerTime);
  expect_no_move(60s, all);
  work::keep_busy(all, 0ms);
  work::Grain* const dominant = pick(all);
  work::keep_busy({dominant}, kHandlerTime);
  expect_no_move(60s, all);
  await_finding(90s, *pick(cluster.nodes()), "/" + dominant->name + " alone");
  work::finish(all);
}

// The grains of one node always have a call in progress, but they wait for their commits.
void waiting_is_no_work(Deployment& cluster) {
  outwait_spread();
  const work::Grains grains = activate_on(*pick(cluster.nodes()), 12, cluster);
  note("the database is slow");
  cluster.first_server.slowness = 300ms;
  work::keep_busy(grains, 1ms);
  expect_no_move(60s, grains);
  work::finish(grains);
}

void balancing_turned_off(Deployment& cluster) {
  outwait_spread();
  const Node& node = *pick(cluster.nodes());
  const work::Grains grains = activate_on(node, 12, cluster);
  work::keep_busy(grains, kHandlerTime);
  expect_no_move(60s, grains);
  await_finding(60s, node, "have room: cluster.balance-work is off");
  activate_on(node, 6, cluster);
  work::finish(grains);
}

// Eight of twelve grains are pinned to the first node, and a policy excludes the last one.
void balancing_keeps_rules(Deployment& cluster) {
  outwait_spread();
  const Nodes& nodes = cluster.nodes();
  const auto set_rule = [&](const std::string& path, const goakt::Json& body) {
    if (const Reply reply = nodes[0]->put("/v1/placement/" + path, body); reply.status != 200)
      violation("a rule was refused: " + reply.text());
  };
  const work::Grains grains = activate_on(*nodes[0], 12, cluster);
  const work::Grains pinned(grains.begin(), grains.begin() + 8);
  for (const work::Grain* grain : pinned)
    set_rule("pins/grain%2Fbusy%2F" + grain->name, {{"node", nodes[0]->name()}});
  set_rule("busy", *goakt::Json::parse(R"({"exclude": ["n3"]})"));
  work::keep_busy(grains, kHandlerTime);
  await_division(60s, grains, nodes, 9);
  throughout(30s, "the rules hold",
             [&] { return work::moved(pinned) + work::crowded(grains, {nodes[2]}, 0); });
  work::finish(grains);
}

// In this scenario and the next two, the grains are too few to be spread by their counts.
void check_explains_cordons(Deployment& cluster) {
  outwait_spread();
  const Node& busy = *pick(cluster.nodes());
  const Nodes idle = without(cluster.nodes(), busy);
  const auto cordon = [](const Node& node) {
    if (const Reply reply = node.post("/v1/nodes/self/cordon"); reply.status != 200)
      violation("a cordon was refused: " + reply.text());
  };
  const work::Grains grains = activate_on(busy, 6, cluster);
  for (const Node* node : idle) cordon(*node);
  work::keep_busy(grains, kHandlerTime);
  await_finding(120s, busy, " is cordoned, and no other member with room takes work");
  uncordon(*idle.front());
  await_finding(14s, busy, "have room: the active members have changed");
  cordon(busy);
  await_finding(30s, busy, "have room: it is cordoned");
  uncordon(busy);
  await_division(75s, grains, cluster.nodes(), 4);
  work::finish(grains);
}

void balancing_awaits_members(Deployment& cluster) {
  outwait_spread();
  Node& busy = *pick(cluster.nodes());
  Node& unstable = *pick(without(cluster.nodes(), busy));
  const work::Grains grains = activate_on(busy, 6, cluster);
  work::keep_busy(grains, kHandlerTime);
  for (int round = 0; round < 6; ++round) {
    unstable.kill();
    expect_no_move(4s, grains);
    unstable.start();
    expect_no_move(6s, grains);
  }
  await_division(75s, grains, cluster.nodes(), 3);
  work::finish(grains);
}

// The busy node and an idle one have been updated, and the third has not.
void balancing_awaits_update(Deployment& cluster) {
  const Nodes& nodes = cluster.nodes();
  const auto restart_with = [&](Node& node, const std::string& version) {
    node.stop();
    node.start({"--cluster.app-version=" + version});
    within(30s, "the cluster is healthy", [&] { return cluster.unhealthy(nodes); });
  };
  for (Node* const node : nodes) restart_with(*node, node == nodes.back() ? "1.0" : "2.0");
  outwait_spread();
  const work::Grains grains = activate_on(*nodes.front(), 6, cluster);
  work::keep_busy(grains, kHandlerTime);
  expect_no_move(60s, grains);
  restart_with(*nodes.back(), "2.0");
  await_division(75s, grains, nodes, 3);
  work::finish(grains);
}

// Three nodes have equal work, but two of them also have idle grains, when the fourth one joins.
void spread_keeps_busy_grains(Deployment& cluster) {
  Node& late = *cluster.nodes().back();
  const Nodes early = without(cluster.nodes(), late);
  late.stop();
  outwait_spread();
  work::Grains busy, idle;
  for (const Node* node : early) {
    for (work::Grain* const grain : work::activate(4, *node, early)) busy.push_back(grain);
    if (node == early.front()) continue;
    for (work::Grain* const grain : work::activate(13, *node, early)) idle.push_back(grain);
  }
  work::keep_busy(busy, kHandlerTime);
  late.start();
  // The spread begins after 15 seconds, and a round of shedding at least 5 seconds later.
  expect_no_move(18s, busy);
  await_division(90s, busy, cluster.nodes(), 3);
  within(0s, "the grains stay", [&] { return work::restless(busy, cluster.nodes()); });
  work::finish(busy);
  // Only a call shows where a grain runs.
  work::keep_busy(idle, 1ms);
  within(5s, "idle grains were spread",
         [&] { return work::on(*early.front(), idle).empty() ? "none is on the first node" : ""; });
  work::finish(idle);
}

// The grains wait for their turns on the busy node, so the rebalance is running when its node
// fails.
void rebalance_by_work_has_a_successor(Deployment& cluster) {
  outwait_spread();
  Node& busy = *pick(cluster.nodes());
  Node& owner = *pick(without(cluster.nodes(), busy));
  const work::Grains grains = activate_on(busy, 6, cluster);
  work::keep_busy(grains, kLongHandlerTime);
  os::sleep(4s);  // The node is saturated, but no automatic round is due yet.
  const Operation rebalance(owner, "/v1/placement/rebalance", {{"by", "work"}, {"minAgeMs", 0}});
  owner.kill();
  os::sleep(30s);
  owner.start();
  within(60s, "the node has returned", [&] { return owner.unreadiness(); });
  // Shedding pauses for as long as the claim of the rebalance exists.
  await_division(90s, grains, cluster.nodes(), 3);
  std::set<std::string> successors;
  for (const Node* node : cluster.nodes()) {
    const Reply reply = node->get("/v1/operations?type=placement.rebalance");
    if (reply.status != 200) violation("the operations are not listed: " + reply.text());
    for (const goakt::Json& operation : reply.body.items("items"))
      if (operation.text("state") == "succeeded" && operation.count("result.grains") > 0U)
        successors.insert(operation.text("id"));
      else if (operation.text("state") != "failed" && operation.text("state") != "unknown")
        violation(node->name() + " has not continued the rebalance by work: " + reply.text());
  }
  if (successors.size() != 1)
    violation(std::to_string(successors.size()) + " members have continued the rebalance");
  work::finish(grains);
}

// -- Loads of 30 minutes

// Changes the load of twelve grains, and returns for how long it stays.
using LoadStep = Duration (*)(const work::Grains&, const Nodes&, std::size_t step);

// The grains cannot be divided evenly, so some node always has more than the others.
Duration steady_load(const work::Grains& grains, const Nodes&, std::size_t) {
  work::keep_busy({grains.begin(), grains.end() - 2}, kLongHandlerTime);
  return 1min;
}

Duration random_load(const work::Grains& grains, const Nodes&, std::size_t) {
  for (work::Grain* const grain : grains)
    work::keep_busy({grain}, os::random().chance(0.5) ? kLongHandlerTime : Duration::zero());
  return 5s + std::chrono::seconds(os::random().below(55));
}

// Whichever grains a node has become busy in turn, so no division lasts.
Duration periodic_load(const work::Grains& grains, const Nodes& nodes, std::size_t step) {
  work::keep_busy(grains, 0ms);
  work::keep_busy(work::on(*nodes[step % nodes.size()], grains), kLongHandlerTime);
  return 50s;
}

template <LoadStep kStep>
void run_load(Deployment& cluster) {
  cluster.clients.stop();
  outwait_spread();
  const work::Grains grains = activate_on(*cluster.nodes().front(), 12, cluster);
  const TimePoint end = os::now() + 30min;
  for (std::size_t step = 0; os::now() < end; ++step) {
    const Duration period = kStep(grains, cluster.nodes(), step);
    throughout(std::min<Duration>(period, end - os::now()), "the grains stay",
               [&] { return work::restless(grains, cluster.nodes()); });
  }
  if (work::moved(grains).empty()) violation("no grain has moved at all");
  work::finish(grains);
}

}  // namespace

std::vector<Scenario> work_scenarios() {
  const std::string one_worker = "--system.dispatcher-workers=1";
  const DeploymentOptions usual{.flags = {one_worker}};
  return {
      {"shifting-hot-spots", usual, shifting_hot_spots},
      {"brief-hot-spots", usual, brief_hot_spots},
      {"callers-on-one-node", usual, callers_on_one_node},
      {"even-and-indivisible-work", usual, even_and_indivisible_work},
      {"waiting-is-no-work", usual, waiting_is_no_work},
      {"balancing-turned-off",
       {.flags = {one_worker, "--cluster.balance-work=false"}},
       balancing_turned_off},
      {"balancing-keeps-rules", usual, balancing_keeps_rules},
      {"check-explains-cordons", usual, check_explains_cordons},
      {"balancing-awaits-members", usual, balancing_awaits_members},
      {"balancing-awaits-update", usual, balancing_awaits_update},
      {"spread-keeps-busy-grains", {.nodes = 4, .flags = {one_worker}}, spread_keeps_busy_grains},
      {"rebalance-by-work-has-a-successor", usual, rebalance_by_work_has_a_successor},
      {"steady-load", usual, run_load<steady_load>, true},
      {"random-load", usual, run_load<random_load>, true},
      {"periodic-load", usual, run_load<periodic_load>, true}};
}

}  // namespace sim::goaktd
