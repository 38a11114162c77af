// Simulates clusters whose nodes fail, and reports violated invariants (cluster.h). Each seed
// determines a run. The options are those of sweep.h.

#include "tests/simulation/failover/cluster.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>

namespace {

std::optional<std::uint64_t> run(std::uint64_t seed) {
  sim::failover::Cluster cluster(seed);
  try {
    cluster.run();
    return cluster.world.digest();
  } catch (const sim::Violation& violation) {
    cluster.print_history(std::cout);
    std::cout << "seed " << seed << ": invariant \"" << violation.invariant
              << "\" is violated: " << violation.what() << "\n"
              << "to repeat: --seed " << seed << std::endl;
    return std::nullopt;
  }
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  return sweep.parse(argc, argv) ? sweep.run(run) : 2;
}
