// Simulates durable actors with faults of nodes and of the database, and reports violated
// invariants (cluster.h). Each seed determines a run. The options are those of sweep.h, and:
//
//   --history   prints what has happened in each run

#include "tests/simulation/planted_fault.h"
#include "tests/simulation/state/cluster.h"
#include "tests/simulation/state/races.h"
#include "tests/simulation/sweep.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string_view>

namespace {

// Fewer runs may miss a race by chance.
constexpr std::uint64_t kRunsForAllRaces = 200;

// Returns false if a race has not occurred.
bool report_races() {
  using sim::state::race_counts;
  for (std::size_t i = 0; i < race_counts.size(); ++i)
    std::cout << race_counts[i] << " times " << sim::state::kRaceNames[i] << "\n";
  return std::ranges::count(race_counts, 0U) == 0;
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  bool prints_history = false;
  const auto own_option = [&](std::string_view option, const auto&) {
    return option == "--history" && (prints_history = true);
  };
  if (!sweep.parse(argc, argv, own_option)) return 2;
  std::uint64_t runs = 0;
  const int status = sweep.run([&](std::uint64_t seed) -> std::optional<std::uint64_t> {
    ++runs;
    sim::state::Cluster cluster(seed);
    cluster.run();
    if (prints_history) cluster.scene.ledger.print_history(std::cout);
    const auto& violation = cluster.scene.ledger.violation();
    if (!violation) return cluster.scene.world.digest();
    std::cout << "--seed " << seed << " --history: invariant \"" << violation->invariant
              << "\" is violated: " << violation->what() << std::endl;
    return std::nullopt;
  });
  if (status != 0 || runs < kRunsForAllRaces || !sim::active_fault.empty()) return status;
  return report_races() ? 0 : 1;
}
