#include "tests/simulation/failover/moves/workload.h"

#include "tests/simulation/addresses.h"
#include "tests/simulation/failover/moves/actor_names.h"
#include "tests/simulation/failover/moves/runtime.h"

#include <chrono>
#include <iterator>
#include <ostream>
#include <set>
#include <utility>

namespace sim::moves {

using namespace std::chrono_literals;
using goakt::cluster::MoveProgress;

Workload::Workload(World& simulated, std::vector<std::string> actor_names)
    : world(simulated), names(std::move(actor_names)) {}

void Workload::begin() {
  is_running_ = true;
  take_step(++runs_);
}

void Workload::take_step(std::uint64_t run) {
  if (!is_running_ || run != runs_) return;
  const MachineId id = any_node();
  world.post(id, {}, [this, id] { runtimes.at(id)->tell(any_name()); });
  if (world.random().chance(0.1)) begin_operation(id);
  world.after(world.up_to(world.random().chance(0.5) ? 400ms : 5ms),
              [this, run] { take_step(run); });
}

void Workload::begin_operations() {
  for (const auto& node : runtimes) begin_operation(node.first);
}

void Workload::begin_operation(MachineId id) {
  if (runtimes.at(id)->is_cordoned()) return;
  const auto dice = world.random().below(4);
  // A leave can be cancelled after the singletons have moved.
  if (dice < 2) return drain(id, dice == 0);
  Runtime::Planner planner = [this](const MoveProgress&) {
    return plan_rebalance(placed_actors(), hosts(), {}, {});
  };
  if (dice == 2)
    planner = [this, name = any_name(), to = address_of(any_node())](const MoveProgress& progress) {
      auto actors = progress.remaining(placed_actors());
      std::erase_if(actors, [&](const auto& one) { return one.name != name || one.node == to; });
      return plan_evacuation(actors, hosts(), {}, {.to = {to}});
    };
  world.post(id, {}, [this, id, planner] { runtimes.at(id)->operate(planner); });
}

void Workload::drain(MachineId id, bool leaves) {
  const auto planner = [this, self = address_of(id), leaves](const MoveProgress& progress) {
    auto actors = progress.remaining(placed_actors());
    std::erase_if(actors, [&](const auto& actor) { return actor.node != self; });
    return plan_evacuation(actors, hosts(), {}, {.moves_singletons = leaves});
  };
  world.post(id, {}, [this, id, planner] { runtimes.at(id)->operate(planner); });
}

void Workload::finish(Duration timeout) {
  is_running_ = false;
  // Requests that are late arrive in this time.
  world.run_for(8s);
  for (const TimePoint end = world.now() + timeout; auto unfinished = find_unfinished();) {
    if (world.now() >= end) throw *unfinished;
    world.run_for(500ms);
  }
  std::set<Ledger::Life> running;
  for (const auto& [id, runtime] : runtimes)
    for (const auto& [name, actor] : runtime->actors()) running.insert(*actor.life);
  ledger.check(running);
}

std::optional<Violation> Workload::find_unfinished() const {
  for (const auto& [id, runtime] : runtimes)
    if (!runtime->is_idle() || runtime->is_paused())
      return Violation("operations end", "node " + std::to_string(id) + " is still busy");
  if (const std::string name = ledger.open_message(); !name.empty())
    return Violation("no message lost", "a message to " + name + " never arrives");
  return std::nullopt;
}

void Workload::end_process(MachineId id) {
  if (++ended_processes_ % 2 == 0) return;
  ++lost_connections[id];
  ledger.on_connections_lost(id);
}

bool Workload::has_trouble() {
  return is_running_ && world.random().chance(0.12);
}

void Workload::log(const std::string& text) {
  log_.push_back(world.time_text() + "  " + text);
}

void Workload::print_history(std::ostream& out) const {
  for (const std::string& line : log_) out << "  " << line << "\n";
}

const std::string& Workload::any_name() {
  return names[world.random().below(names.size())];
}

MachineId Workload::any_node() {
  const auto index = static_cast<std::ptrdiff_t>(world.random().below(runtimes.size()));
  return std::next(runtimes.begin(), index)->first;
}

std::vector<goakt::cluster::PlacedActor> Workload::placed_actors() const {
  std::vector<goakt::cluster::PlacedActor> actors;
  for (const std::string& name : names)
    for (const auto& [id, runtime] : runtimes)
      if (runtime->runs(name) && (actors.empty() || actors.back().name != name))
        actors.push_back({.name = name,
                          .kind = "kind",
                          .node = address_of(id),
                          .role = needs_role(name) ? "role" : "",
                          .is_singleton = is_singleton(name)});
  return actors;
}

// Includes nodes that are cut off, because a plan can be older than a partition.
std::vector<goakt::cluster::Host> Workload::hosts() const {
  std::vector<goakt::cluster::Host> all;
  for (const auto& [id, runtime] : runtimes)
    if (!runtime->is_cordoned())
      all.push_back({.status = {.id = address_of(id)},
                     .roles = {has_role(id) ? "role" : "other"},
                     .kinds = {"kind"},
                     .actors = runtime->actors().size()});
  return all;
}

}  // namespace sim::moves
