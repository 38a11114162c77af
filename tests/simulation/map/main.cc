// Simulates the distributed map, and reports violated invariants (cluster.h). Each seed determines
// a run; the first one also plays races.h. The options are those of sweep.h.

#include "tests/simulation/map/cluster.h"
#include "tests/simulation/map/races.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>

namespace {

std::optional<std::uint64_t> run(std::uint64_t seed) {
  sim::map::Cluster cluster(seed);
  try {
    if (seed == 1) sim::map::play_races();
    cluster.run();
    return cluster.world.digest();
  } catch (const sim::Violation& violation) {
    cluster.print_history(violation.what(), std::cout);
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
