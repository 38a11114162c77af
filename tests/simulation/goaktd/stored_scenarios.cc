// Spawned actors that outlast all nodes.

#include "goakt/goakt.h"
#include "goakt/plugin/plugin.h"
#include "tests/simulation/goaktd/operation.h"
#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::goaktd {

namespace lasting {

using namespace std::chrono_literals;
using google::protobuf::Int64Value;

// What has really happened, in the memory that all nodes share.
struct Instance {
  std::string path;
  const os::Process* process = nullptr;
  std::int64_t sum = 0;
};

std::map<const void*, Instance> instances;

// It adds numbers, and passes them on to its children.
class Adder : public goakt::Actor {
 public:
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    const std::string address = ctx.self().path();
    const std::string path = address.substr(address.find('/', address.find('@')) + 1);
    instances[this] = {path, &os::this_process(), sum_.value()};
  }

  Int64Value add(const Int64Value& number, goakt::ReceiveContext& ctx) {
    sum_.set_value(instances.at(this).sum = sum_.value() + number.value());
    for (const goakt::Pid& child : ctx.children()) ctx.tell(child, number);
    return sum_;
  }

  std::optional<std::string> save_snapshot() const override { return sum_.SerializeAsString(); }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (!sum_.ParseFromString(std::string(snapshot))) violation("a snapshot is damaged");
    return {};
  }

  goakt::Status post_stop(goakt::Context&) override {
    instances.erase(this);
    return {};
  }

  static constexpr auto handles = goakt::handlers(&Adder::begin, &Adder::add);
  static constexpr auto exposes = goakt::messages<Int64Value>();

 private:
  Int64Value sum_;
};

class Gauge final : public Adder {
 public:
  static constexpr auto checkpoint_interval = 2s;
};

// The sums of the actors that should run, by their paths. The name of a Gauge begins with "g".
using Sums = std::map<std::string, std::int64_t>;

// This is a Condition.
std::string other_sums(const Nodes& nodes, const Sums& expected) {
  Sums found;
  for (const auto& entry : instances) {
    const Instance& one = entry.second;
    const auto runs_it = [&](const Node* node) {
      return node->is_running() && node->is(one.process);
    };
    if (std::ranges::any_of(nodes, runs_it) && !found.emplace(one.path, one.sum).second)
      return one.path + " runs twice";
  }
  for (const auto& [path, sum] : found) {
    if (!expected.contains(path)) return path + " has returned";
    if (expected.at(path) != sum)
      return path + " has " + std::to_string(sum) + ", not " + std::to_string(expected.at(path));
  }
  for (const auto& entry : expected)
    if (!found.contains(entry.first)) return entry.first + " does not run";
  return {};
}

void expect_sums(const Nodes& nodes, const Sums& expected) {
  const Condition differs = [&] { return other_sums(nodes, expected); };
  within(120s, "the stored actors run", differs);
  throughout(10s, "no others run", differs);
}

void spawn(const Nodes& nodes, const std::string& name, Sums& sums,
           const std::string& parent = {}) {
  goakt::Json body;
  body.set("name", name).set("kind", name.starts_with('g') ? "gauge" : "adder");
  if (!parent.empty())
    body.set("parent", parent);
  else if (name.ends_with("singleton"))
    body.set("singleton", true);
  else
    body.set("placement", "random");
  if (const Reply reply = pick(nodes)->post("/v1/actors", body); reply.status != 201)
    violation("the spawn of " + name + " has failed: " + reply.text());
  sums[parent.empty() ? name : parent + "/" + name] = 0;
}

void stop(const Nodes& nodes, const std::string& name, Sums& sums) {
  if (const Reply reply = pick(nodes)->remove("/v1/actors/" + name); reply.status != 204)
    violation("the stop of " + name + " has failed: " + reply.text());
  sums.erase(name);
}

Sums spawn_trees(const Nodes& nodes, const std::string& suffix = {}) {
  Sums sums;
  for (const std::string name : {"a", "g", "a-singleton", "g-singleton"}) {
    const std::string top = name.substr(0, 1) + suffix + name.substr(1);
    spawn(nodes, top, sums);
    spawn(nodes, "kid", sums, top);
  }
  return sums;
}

void add_to_all(const Nodes& nodes, Sums& sums) {
  const auto amount = static_cast<std::int64_t>(1 + os::random().below(100));
  for (auto& [path, sum] : sums) {
    sum += amount;
    if (path.find('/') != std::string::npos) continue;
    if (const Reply reply = pick(nodes)->ask("/v1/actors/" + path, amount); reply.status != 200)
      violation("a call to " + path + " has failed: " + reply.text());
  }
  within(1s, "the children have their numbers", [&] { return other_sums(nodes, sums); });
}

// The time within which a checkpoint is promised.
void await_checkpoints() {
  os::sleep(Gauge::checkpoint_interval + 500ms);
}

void keep_only_checkpoints(Sums& sums) {
  for (auto& [path, sum] : sums)
    if (!path.starts_with('g')) sum = 0;
}

void start_all(Deployment& cluster) {
  for (Node* const node : cluster.nodes()) node->start();
  within(120s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
}

// The nodes stop one after the other, or at nearly the same time.
void stop_all(const Nodes& nodes) {
  const bool is_concurrent = os::random().chance(0.5);
  std::vector<pthread_t> operators;
  for (Node* const node : nodes) {
    if (!is_concurrent) {
      node->stop();
      continue;
    }
    operators.push_back(os::start_thread(os::this_process(), [node] {
      os::sleep_up_to(50ms);
      node->stop();
    }));
  }
  for (const pthread_t thread : operators) os::join(thread);
}

// Each datacenter has its own actors, of which those of a standby are stored too.
void restarts(Deployment& cluster) {
  std::vector<Nodes> sites{cluster.site(0)};
  if (cluster.options.topology == Topology::datacenters) sites.push_back(cluster.site(1));
  std::vector<Sums> sums;
  for (const Nodes& site : sites) {
    sums.push_back(spawn_trees(site, std::to_string(sums.size())));
    add_to_all(site, sums.back());
  }
  stop_all(cluster.nodes());
  start_all(cluster);
  for (std::size_t i = 0; i < sites.size(); ++i) {
    expect_sums(sites[i], sums[i]);
    add_to_all(sites[i], sums[i]);
  }
  await_checkpoints();
  for (std::size_t i = 0; i < sites.size(); ++i) {
    spawn(sites[i], "a-stopped", sums[i]);
    stop(sites[i], "a-stopped", sums[i]);
    spawn(sites[i], "a-last", sums[i]);
    keep_only_checkpoints(sums[i]);
  }
  for (Node* const node : cluster.nodes()) node->kill();
  start_all(cluster);
  for (std::size_t i = 0; i < sites.size(); ++i) expect_sums(sites[i], sums[i]);
}

// The checkpoints of a node wait for the database until its actors have got successors.
void late_checkpoints(Deployment& cluster) {
  const Nodes& nodes = cluster.nodes();
  Sums sums;
  for (int i = 0; i < 9; ++i) spawn(nodes, "g" + std::to_string(i), sums);
  add_to_all(nodes, sums);
  await_checkpoints();
  Node& old = *pick(nodes);
  const Nodes others = without(nodes, old);
  const Sums before = sums;
  os::Network::instance().cut(old.host(), cluster.first_server.host());
  add_to_all(nodes, sums);
  await_checkpoints();
  for (const auto& entry : instances)
    if (old.is(entry.second.process)) sums[entry.second.path] = before.at(entry.second.path);
  old.freeze();
  expect_sums(others, sums);
  add_to_all(others, sums);
  await_checkpoints();
  os::Network::instance().heal();
  old.resume();
  within(120s, "the cluster is healthy", [&] { return cluster.unhealthy(nodes); });
  os::sleep(10s);
  for (Node* const node : nodes) node->kill();
  start_all(cluster);
  expect_sums(nodes, sums);
}

void promotion(Deployment& world) {
  const Nodes fra = world.site(0);
  const Nodes nyc = world.site(1);
  Sums sums = spawn_trees(fra, "-fra");
  Sums own = spawn_trees(nyc, "-nyc");
  add_to_all(fra, sums);
  add_to_all(nyc, own);
  os::sleep(10s);
  for (Node* const node : fra) node->power_off();
  world.first_server.host().is_on = false;
  world.etcd.kill();
  world.second_server.promote();
  within(60s, "nyc is promoted", [&] {
    const Reply reply = pick(nyc)->post("/v1/dcs/nyc/promote");
    return reply.status == 202 ? "" : reply.text();
  });
  keep_only_checkpoints(sums);
  sums.merge(own);
  expect_sums(nyc, sums);
}

void copy_of_database(Deployment& cluster) {
  const Sums sums = [&] {
    Sums spawned = spawn_trees(cluster.nodes());
    add_to_all(cluster.nodes(), spawned);
    return spawned;
  }();
  cluster.clients.stop();
  stop_all(cluster.nodes());
  PostgresServer& copy = cluster.add_server();
  copy.restore(cluster.first_server.data());
  Node& node = cluster.add_node("new", {&copy});
  node.start();
  throughout(60s, "a copy starts no actor", [&] {
    if (node.get("/v1/actors/a").status == 200) return std::string("it has one");
    return other_sums({&node}, {});
  });
  if (const Reply reply = node.post("/v1/state/reassign"); reply.status / 100 != 2)
    violation("the copy was not accepted: " + reply.text());
  expect_sums({&node}, sums);
}

// Plays goaktctl, which crashes up to three times, and returns the state in which the roll ends.
// `updated` gets the nodes that run the new version.
std::string run_roll(const Nodes& nodes, const std::string& id, std::set<Node*>& updated,
                     const std::function<void(Node&)>& on_watch) {
  int crashes = 0;
  bool is_first = true;
  std::uint64_t turn = 0, revision = 0;
  const auto has_crashed = [&] {
    if (crashes == 3 || os::random().below(20) != 0) return false;
    note("the client of the roll crashes");
    os::sleep(20s);  // until its pipeline runs again
    ++crashes;
    turn = 0;
    return is_first = true;
  };
  for (const TimePoint limit = os::now() + 5min; os::now() < limit; os::sleep(300ms)) {
    goakt::Json input;
    input.set("run", id + std::to_string(crashes)).set("first", is_first).set("takeOver", true);
    input.set("reportedTurn", turn).set("revision", revision).set("undo", true);
    const Reply step = pick(nodes)->post("/v1/cluster/roll/step", input);
    if (step.status != 200) continue;
    if (step.body.find("refusal") != nullptr) violation("a step was refused: " + step.text());
    std::string state = step.body.text("state");
    if (state == "stopped") violation("the roll has stopped: " + step.text());
    if (state == "finished" || state == "undone") return state;
    is_first = false;
    revision = step.body.count("revision").value();
    Node& node = **std::ranges::find(nodes, step.body.text("node"), &Node::name);
    if (state == "watching") on_watch(node);
    if (has_crashed() || turn == step.body.count("turn")) continue;
    turn = step.body.count("turn").value();
    if (state == "draining" || state == "taking-back") {
      Operation(node, "/v1/nodes/self/drain").expect_success();
    } else if (state == "running") {
      node.stop();
      node.start({"--cluster.app-version=2"});
      updated.insert(&node);
    } else if (state == "undoing") {
      node.stop();
      node.start();
      updated.erase(&node);
    }
    has_crashed();
  }
  violation("the roll has not ended");
}

// In the first roll, the updated node crashes with its share.
void rolls(Deployment& cluster) {
  const Nodes& nodes = cluster.nodes();
  const Condition unhealthy = [&] { return cluster.unhealthy(nodes); };
  Sums sums;
  for (const std::string name : {"a1", "a2", "a3", "g1", "g2"}) {
    spawn(nodes, name, sums);
    spawn(nodes, "kid", sums, name);
  }
  add_to_all(nodes, sums);
  std::set<Node*> updated;
  bool has_crashed = false;
  const auto crash_once = [&](Node& node) {
    if (std::exchange(has_crashed, true)) return;
    os::sleep(1s);
    if (other_sums(without(nodes, node), sums).empty()) violation(node.name() + " has no share");
    node.kill();
    node.start({"--cluster.app-version=2"});
    within(120s, "the share has its previous state", [&] { return other_sums(nodes, sums); });
    within(120s, "the cluster is healthy", unhealthy);
  };
  if (run_roll(nodes, "bad", updated, crash_once) != "undone" || !updated.empty())
    violation("the version that has crashed was not rolled back");
  within(60s, "the cluster is healthy", unhealthy);
  add_to_all(nodes, sums);
  if (run_roll(nodes, "good", updated, [](Node&) {}) != "finished" ||
      updated.size() != nodes.size())
    violation("the good version was not rolled out");
  expect_sums(nodes, sums);
}

}  // namespace lasting

void register_stored_kinds(goakt::Plugin& plugin) {
  plugin.actor<lasting::Adder>("adder");
  plugin.actor<lasting::Gauge>("gauge");
}

std::vector<Scenario> stored_scenarios() {
  return {{"stored-with-one-url", {.topology = Topology::one_url}, lasting::restarts},
          {"stored-with-majority", {.topology = Topology::majority}, lasting::restarts},
          {"stored-with-etcd", {.topology = Topology::etcd}, lasting::restarts},
          {"stored-in-datacenters", {.topology = Topology::datacenters}, lasting::restarts},
          {"stored-late-checkpoints", {.topology = Topology::etcd}, lasting::late_checkpoints},
          {"stored-after-promotion", {.topology = Topology::datacenters}, lasting::promotion},
          {"stored-in-rolls", {.topology = Topology::one_url}, lasting::rolls},
          {"stored-in-copy", {.topology = Topology::one_url}, lasting::copy_of_database}};
}

}  // namespace sim::goaktd
