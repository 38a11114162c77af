// Simulates whole nodes with bounded mailboxes and connections that break, and reports violated
// invariants (ledger.h). Each seed determines a run. The options are those of sweep.h, and:
//
//   --history   prints what happens in each run

#include "goakt/testkit/failure.h"
#include "tests/simulation/nodes/cluster.h"
#include "tests/simulation/nodes/situations.h"
#include "tests/simulation/planted_fault.h"
#include "tests/simulation/sweep.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>

namespace {

// Fewer runs may miss a situation by chance.
constexpr std::uint64_t kRunsForAllSituations = 100;

// Returns false if a situation has not occurred.
bool report_situations() {
  using sim::nodes::situation_counts;
  for (std::size_t i = 0; i < situation_counts.size(); ++i)
    std::cout << situation_counts[i] << " times " << sim::nodes::kSituationNames[i] << "\n";
  return std::ranges::count(situation_counts, 0U) == 0;
}

std::optional<std::uint64_t> run_nodes(std::uint64_t seed, bool prints_history) {
  sim::nodes::Cluster cluster(seed, prints_history ? &std::cout : nullptr);
  std::optional<std::string> violation;
  try {
    cluster.run();
    violation = cluster.ledger().violation();
  } catch (const goakt::TestFailure& failure) {
    violation = failure.what();
  }
  if (!violation) return cluster.ledger().digest();
  std::cout << "--seed " << seed << " --history: " << *violation << std::endl;
  return std::nullopt;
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
  const int status = sweep.run([&](std::uint64_t seed) {
    ++runs;
    return run_nodes(seed, prints_history);
  });
  if (status != 0 || runs < kRunsForAllSituations || !sim::active_fault.empty()) return status;
  return report_situations() ? 0 : 1;
}
