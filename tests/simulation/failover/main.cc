// Simulates clusters whose nodes fail, and reports violated invariants (lease/cluster.h). Each
// seed determines a run. The options are those of sweep.h, and --lease.

#include "tests/simulation/failover/lease/cluster.h"
#include "tests/simulation/sweep.h"

#include <iostream>
#include <optional>
#include <string_view>

namespace {

template <class Cluster>
std::optional<std::uint64_t> run(Cluster&& cluster, std::uint64_t seed, std::string_view mode) {
  try {
    cluster.run();
    return cluster.world.digest();
  } catch (const sim::Violation& violation) {
    cluster.print_history(std::cout);
    std::cout << "seed " << seed << ": invariant \"" << violation.invariant
              << "\" is violated: " << violation.what() << "\n"
              << "to repeat: --seed " << seed << " " << mode << std::endl;
    return std::nullopt;
  }
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  std::string_view mode;
  const auto own_option = [&](std::string_view option, const auto&) {
    mode = option;
    return option == "--lease";
  };
  if (!sweep.parse(argc, argv, own_option)) return 2;
  return sweep.run([&](std::uint64_t seed) { return run(sim::lease::Cluster(seed), seed, mode); });
}
