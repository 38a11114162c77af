// Simulates clusters whose nodes fail, and reports violated invariants (cluster.h). Each seed
// determines a run. The options are those of sweep.h, and --moves: actors also move.

#include "tests/simulation/failover/cluster.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>
#include <string_view>

namespace {

std::optional<std::uint64_t> run(std::uint64_t seed, bool has_moves) {
  sim::failover::Cluster cluster(seed, has_moves);
  try {
    cluster.run();
    return cluster.world.digest();
  } catch (const sim::Violation& violation) {
    cluster.workload.print_history(std::cout);
    std::cout << "seed " << seed << ": invariant \"" << violation.invariant
              << "\" is violated: " << violation.what() << "\n"
              << "to repeat: --seed " << seed << (has_moves ? " --moves" : "") << std::endl;
    return std::nullopt;
  }
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  bool has_moves = false;
  const auto own_option = [&](std::string_view option, const auto&) {
    has_moves = has_moves || option == "--moves";
    return option == "--moves";
  };
  if (!sweep.parse(argc, argv, own_option)) return 2;
  return sweep.run([&](std::uint64_t seed) { return run(seed, has_moves); });
}
