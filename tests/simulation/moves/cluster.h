#pragma once

#include "tests/simulation/moves/runtime.h"
#include "tests/simulation/moves/workload.h"
#include "tests/simulation/names/store.h"
#include "tests/simulation/world.h"

#include <cstdint>

namespace sim::moves {

// Nodes that drain, rebalance and move actors while these get messages, with a store like etcd.
// ../failover has the same with the distributed map and the split-brain resolver. The invariants
// are those of Ledger and Workload, and these:
//
//   one owner          At most one node handles the messages of a name.
//   no message lost    While no node fails, no message is refused, although requests are refused
//                      or late and responses are lost.
//   drained            Without faults, a drain leaves no actor on its node.
class Cluster {
 public:
  explicit Cluster(std::uint64_t seed);
  ~Cluster();

  // Throws a Violation.
  void run();

  World world;
  Workload workload{world, {"actor-a", "actor-b", "actor-c", "actor-d", "other-b"}};

 private:
  void spawn_missing();
  void run_with_failures(Duration how_long);
  void cause_failure();
  void end_failures();
  void check_owners(MachineId id);
  void check_drain();

  names::Disk disk_;
};

}  // namespace sim::moves
