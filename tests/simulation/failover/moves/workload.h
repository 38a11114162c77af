#pragma once

#include "goakt/cluster/placement/move_plan.h"
#include "tests/simulation/failover/moves/ledger.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sim::moves {

class Runtime;

// The users and operators of a cluster: they send messages, and they drain, rebalance and move.
// Meanwhile, requests between the nodes are sometimes refused or late, and responses are lost.
class Workload {
 public:
  Workload(World& simulated, std::vector<std::string> actor_names);

  void begin();
  // Begins an operation on each node, so that a fault in the next milliseconds interrupts moves.
  void begin_operations();
  // Moves all actors away from the node; its singletons only if it `leaves`.
  void drain(MachineId id, bool leaves);
  // Stops the messages, the operators and the trouble. Waits until all is done, and checks the
  // ledger. Call it when the faults have ended. Throws a Violation, also of this invariant:
  //
  //   operations end     No operation is running, and no actor is moving.
  void finish(Duration timeout);

  // The other nodes lose their connections to it. Every other time they do not notice that, as if
  // its machine had failed.
  void end_process(MachineId id);

  // Returns true now and then between begin() and finish().
  bool has_trouble();

  const std::string& any_name();
  // Returns one that is up.
  MachineId any_node();

  void log(const std::string& text);
  void print_history(std::ostream& out) const;

  World& world;
  const std::vector<std::string> names;
  Ledger ledger{world};
  // Those of the nodes that are up.
  std::map<MachineId, Runtime*> runtimes;
  // For each node, the number of process exits that the other nodes have noticed.
  std::map<MachineId, std::uint64_t> lost_connections;

 private:
  void take_step(std::uint64_t run);
  void begin_operation(MachineId id);
  // Returns what has not ended yet.
  std::optional<Violation> find_unfinished() const;

  std::vector<goakt::cluster::PlacedActor> placed_actors() const;
  std::vector<goakt::cluster::Host> hosts() const;

  bool is_running_ = false;
  // Counts the calls of begin().
  std::uint64_t runs_ = 0;
  std::uint64_t ended_processes_ = 0;
  std::vector<std::string> log_;
};

}  // namespace sim::moves
