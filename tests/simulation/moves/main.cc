// Simulates drains, rebalances and moves of actors, and reports violated invariants (cluster.h).
// Each seed determines a run. The options are those of sweep.h.

#include "tests/simulation/moves/cluster.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>

int main(int argc, char** argv) {
  sim::Sweep sweep;
  if (!sweep.parse(argc, argv)) return 2;
  return sweep.run([](std::uint64_t seed) -> std::optional<std::uint64_t> {
    sim::moves::Cluster cluster(seed);
    try {
      cluster.run();
      return cluster.world.digest();
    } catch (const sim::Violation& violation) {
      cluster.workload.print_history(std::cout);
      std::cout << "--seed " << seed << ": invariant \"" << violation.invariant
                << "\" is violated: " << violation.what() << std::endl;
      return std::nullopt;
    }
  });
}
