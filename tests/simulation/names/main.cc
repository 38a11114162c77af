// Simulates the names of actors in a cluster, and reports violated invariants (cluster.h). Each
// seed determines a run. The options are those of sweep.h.

#include "tests/simulation/names/cluster.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>

namespace {

std::optional<std::uint64_t> run(std::uint64_t seed) {
  sim::names::Cluster cluster(seed);
  try {
    cluster.run();
    return cluster.world.digest();
  } catch (const sim::Violation& violation) {
    std::cout << "seed " << seed << ": invariant \"" << violation.invariant
              << "\" is violated: " << violation.what() << "\n";
    cluster.world.print_trace(std::cout);
    std::cout << "to repeat: --seed " << seed << std::endl;
    return std::nullopt;
  }
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  if (!sweep.parse(argc, argv)) return 2;
  return sweep.run(run);
}
