#include "tests/simulation/moves/cluster.h"

#include <algorithm>
#include <memory>

namespace sim::moves {

using namespace std::chrono_literals;
using namespace goakt::cluster;

Cluster::Cluster(std::uint64_t seed)
    : world(seed), disk(world, kStore), can_watch(world.random().chance(0.5)) {
  world.add([this](MachineId id) { return std::make_unique<names::StoreServer>(world, id, disk); });
  for (auto nodes = 2 + world.random().below(3); nodes != 0; --nodes)
    world.add([this](MachineId id) { return std::make_unique<Node>(*this, id); }, up_to(1h));
  for (const char* name : {"a", "b", "c", "d", "e"}) truths_[name] = {};
}

Cluster::~Cluster() {
  has_had_failures_ = true;
  for (const MachineId id : running()) world.crash(id);
}

void Cluster::run() {
  come_to_rest();
  spawn_missing();
  run_for(30s, Mode::trouble);
  come_to_rest();
  for (const auto& [name, truth] : truths_)
    if (truth.unhandled != 0)
      throw Violation("no message lost", name + " has not got all messages");
  if (placed_actors().size() != truths_.size())
    throw Violation("state travels", "an actor is gone");

  has_had_failures_ = true;
  run_for(40s, Mode::failures);
  come_to_rest();
  spawn_missing();
  const MachineId drained = any_node();
  world.call(drained, [&](TimePoint) { drain(drained); });
  world.run_for(5s);
  if (!node(drained).actors().empty() || placed_actors().size() != truths_.size())
    throw Violation("drained",
                    "actors remain on node " + std::to_string(drained) + ", or are gone");
}

void Cluster::run_for(Duration how_long, Mode mode) {
  mode_ = mode;
  Rng& random = world.random();
  for (const TimePoint end = world.now() + how_long; world.now() < end;) {
    const MachineId id = any_node();
    world.call(id, [&](TimePoint) {
      const std::string name = any_name();
      ++truths_.at(name).unhandled;
      node(id).tell(name, 1);
      if (random.chance(0.1) && !node(id).is_operating()) begin_operation(id);
      // As a leader that relocates actors does.
      if (mode == Mode::failures && random.chance(0.1)) node(id).spawn(any_name());
    });
    if (mode == Mode::failures && random.chance(0.02)) cause_failure();
    world.run_for(up_to(random.chance(0.5) ? 400ms : 5ms));
    check_owners();
  }
}

void Cluster::spawn_missing() {
  for (const auto& named : truths_) {
    const MachineId id = any_node();
    world.call(id, [&](TimePoint) { node(id).spawn(named.first); });
  }
  world.run_for(1s);
}

void Cluster::begin_operation(MachineId id) {
  const auto dice = world.random().below(3);
  if (dice == 0) return drain(id);
  if (dice == 1)
    return node(id).operate(
        [this](const MoveProgress&) { return plan_rebalance(placed_actors(), hosts(), {}, {}); });
  const std::string name = any_name();
  const std::string target = Node::address_of(any_node());
  node(id).operate([this, name, target](const MoveProgress& progress) {
    auto actors = progress.remaining(placed_actors());
    std::erase_if(actors,
                  [&](const auto& actor) { return actor.name != name || actor.node == target; });
    return plan_evacuation(actors, hosts(), {}, {.to = {target}});
  });
}

void Cluster::drain(MachineId id) {
  node(id).operate([this, self = Node::address_of(id)](const MoveProgress& progress) {
    auto actors = progress.remaining(placed_actors());
    std::erase_if(actors, [&](const auto& actor) { return actor.node != self; });
    return plan_evacuation(actors, hosts(), {}, {});
  });
}

void Cluster::cause_failure() {
  const MachineId id = any_node();
  switch (world.random().below(6)) {
    case 0:
      if (running().size() > 1) world.crash(id);
      return world.after(up_to(15s), [this, id] {
        if (!world.is_up(id)) world.start(id);
      });
    case 1:  // from the other nodes, and perhaps from the store
      for (MachineId other = world.random().chance(0.5) ? 0 : 1; other < world.size(); ++other) {
        if (other == id) continue;
        world.cut(id, other, Cut::all);
        world.cut(other, id, Cut::all);
      }
      return;
    case 2:
      return world.cut(kStore, id, Cut::all);
    case 3:
      disk.slow = disk.slow == 0 ? 0.2 : 0;
      return;
    default:
      return world.heal();
  }
}

void Cluster::come_to_rest() {
  const Duration recovery = mode_ == Mode::failures ? 60s : mode_ == Mode::trouble ? 20s : 2s;
  mode_ = Mode::calm;
  world.heal();
  disk.slow = 0;
  for (MachineId id = 0; id < world.size(); ++id)
    if (!world.is_up(id)) world.start(id);
  world.run_for(recovery);
  check_owners();
  for (const MachineId id : running()) {
    if (node(id).is_operating()) throw Violation("operations end", "on node " + std::to_string(id));
    for (const auto& [name, actor] : node(id).actors())
      if (!node(id).handles_messages(name))
        throw Violation("operations end", name + " is still paused");
  }
}

// -- Invariants

void Cluster::check_owners() {
  const std::vector<MachineId> nodes = running();
  for (const auto& named : truths_) {
    const auto is_owner = [&](MachineId id) { return node(id).handles_messages(named.first); };
    if (std::count_if(nodes.begin(), nodes.end(), is_owner) > 1)
      throw Violation("one owner", named.first + " runs twice");
  }
}

void Cluster::on_start(const std::string& name, std::uint64_t count, Start how) {
  const bool must_continue =
      how == Start::on_target || (how == Start::on_source && !has_had_failures_);
  if (must_continue) on_handled(name, count, 0);
  truths_.at(name).count = count;
}

void Cluster::on_handled(const std::string& name, std::uint64_t count, std::uint64_t messages) {
  Truth& truth = truths_.at(name);
  if (count != truth.count) report("state travels", name + " continues with an outdated state");
  truth.count += messages;
  truth.unhandled -= messages;
}

void Cluster::on_refused(const std::string& name, std::uint64_t messages) {
  Truth& truth = truths_.at(name);
  if (truth.has_failed_start) truth.unhandled -= messages;
}

void Cluster::report(const std::string& invariant, const std::string& what) {
  world.after({}, [=] { throw Violation(invariant, what); });
}

// -- Choices

bool Cluster::has_trouble() {
  return mode_ != Mode::calm && world.random().chance(0.12);
}

bool Cluster::fails_to_start(const std::string& name) {
  return name >= "d" && has_trouble() && (truths_.at(name).has_failed_start = true);
}

Duration Cluster::up_to(Duration most) {
  return std::chrono::duration_cast<Duration>(most * world.random().uniform());
}

std::vector<MachineId> Cluster::running() const {
  std::vector<MachineId> nodes;
  for (MachineId id = kStore + 1; id < world.size(); ++id)
    if (world.is_up(id)) nodes.push_back(id);
  return nodes;
}

MachineId Cluster::any_node() {
  const std::vector<MachineId> nodes = running();
  return nodes[world.random().below(nodes.size())];
}

std::string Cluster::any_name() {
  return std::next(truths_.begin(), static_cast<int>(world.random().below(truths_.size())))->first;
}

std::vector<PlacedActor> Cluster::placed_actors() {
  std::vector<PlacedActor> actors;
  for (const auto& [name, truth] : truths_)
    for (const MachineId id : running())
      if (node(id).actors().contains(name) && (actors.empty() || actors.back().name != name))
        actors.push_back({name, "kind", Node::address_of(id)});
  return actors;
}

std::vector<Host> Cluster::hosts() {
  std::vector<Host> all;
  for (const MachineId id : running())
    all.push_back({.status = {.id = Node::address_of(id)},
                   .kinds = {"kind"},
                   .actors = node(id).actors().size()});
  return all;
}

}  // namespace sim::moves
