#include "tests/simulation/moves/cluster.h"

#include "tests/simulation/moves/node.h"

#include <chrono>
#include <memory>

namespace sim::moves {

using namespace std::chrono_literals;

Cluster::Cluster(std::uint64_t seed) : world(seed), disk_(world, kStore) {
  world.add(
      [this](MachineId id) { return std::make_unique<names::StoreServer>(world, id, disk_); });
  const auto make_node = [this, can_watch = world.random().chance(0.5)](MachineId id) {
    return std::make_unique<Node>(workload, id, disk_, can_watch);
  };
  for (auto nodes = 2 + world.random().below(3); nodes != 0; --nodes)
    world.add(make_node, world.up_to(1h));
  world.on_step = [this](MachineId id, std::string_view) { check_owners(id); };
}

Cluster::~Cluster() {
  for (MachineId id = kStore + 1; id < world.size(); ++id) world.crash(id);
}

void Cluster::run() {
  end_failures();
  world.run_for(2s);
  spawn_missing();
  workload.ledger.must_accept = true;
  workload.begin();
  world.run_for(30s);
  workload.finish(20s);

  workload.ledger.must_accept = false;
  workload.begin();
  run_with_failures(40s);
  end_failures();
  // The sessions of the processes that have ended expire in this time.
  world.run_for(30s);
  spawn_missing();
  workload.finish(60s);

  spawn_missing();
  check_drain();
}

void Cluster::spawn_missing() {
  for (const std::string& name : workload.names) {
    const MachineId id = workload.any_node();
    world.call(id, [&](TimePoint) { workload.runtimes.at(id)->spawn(name); });
  }
  world.run_for(1s);
}

void Cluster::run_with_failures(Duration how_long) {
  Rng& random = world.random();
  for (const TimePoint end = world.now() + how_long; world.now() < end;) {
    // As a leader that relocates actors does.
    const MachineId id = workload.any_node();
    const std::string& name = workload.any_name();
    world.post(id, {}, [this, id, name] { workload.runtimes.at(id)->spawn(name); });
    if (random.chance(0.2)) {
      workload.begin_operations();
      world.run_for(world.up_to(15ms));
      cause_failure();
    }
    world.run_for(world.up_to(2s));
  }
}

void Cluster::cause_failure() {
  const MachineId id = workload.any_node();
  const std::string node = std::to_string(id);
  switch (world.random().below(7)) {
    case 0:
      if (workload.runtimes.size() == 1) return;
      workload.log(node + " ends");
      world.crash(id);
      return world.after(world.up_to(15s), [this, id] {
        if (!world.is_up(id)) world.start(id);
      });
    case 1:
      workload.log(node + " is cut off from the other nodes, and perhaps from the store");
      for (MachineId other = world.random().chance(0.5) ? 0 : 1; other < world.size(); ++other) {
        if (other == id) continue;
        world.cut(id, other, Cut::all);
        world.cut(other, id, Cut::all);
      }
      return;
    case 2:
      workload.log("the store cannot reach " + node);
      return world.cut(kStore, id, Cut::all);
    case 3:
      disk_.slow = disk_.slow == 0 ? 0.2 : 0;
      return workload.log(disk_.slow == 0 ? "the store is fast" : "the store is slow");
    case 4:
      workload.log(node + " is frozen");
      return world.pause(id, world.up_to(20s));
    default:
      workload.log("the network heals");
      return world.heal();
  }
}

void Cluster::end_failures() {
  workload.log("the faults end");
  world.heal();
  disk_.slow = 0;
  for (MachineId id = 0; id < world.size(); ++id)
    if (!world.is_up(id)) world.start(id);
}

void Cluster::check_owners(MachineId id) {
  if (id == kStore || workload.runtimes.at(id)->is_paused()) return;
  const Runtime& own = *workload.runtimes.at(id);
  for (const auto& [name, actor] : own.actors())
    for (const auto& [other_id, other] : workload.runtimes)
      if (other_id != id && own.runs(name) && other->runs(name) && !other->is_paused())
        throw Violation("one owner", name + " runs twice");
}

void Cluster::check_drain() {
  const MachineId drained = workload.any_node();
  workload.drain(drained, false);
  workload.finish({});
  std::size_t elsewhere = 0;
  for (const auto& [id, runtime] : workload.runtimes)
    if (id != drained) elsewhere += runtime->actors().size();
  if (elsewhere != workload.names.size())
    throw Violation("drained",
                    "actors remain on node " + std::to_string(drained) + ", or are gone");
}

}  // namespace sim::moves
