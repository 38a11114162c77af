// Simulates whole nodes. Each seed lets two events (events.h) happen to the application that uses
// all features, and checks the rules of verdict.h. A sweep prints the table of features by events.
// The options are those of sweep.h, and:
//
//   --messages   follows single messages through full mailboxes and broken connections instead
//   --history    prints what happens in each run
//   --safety, --recovery, --honesty
//                reports only the violations of that rule

#include "goakt/testkit/failure.h"
#include "tests/simulation/planted_fault.h"
#include "tests/simulation/sweep.h"
#include "tests/simulation/whole/events.h"
#include "tests/simulation/whole/messages/cluster.h"
#include "tests/simulation/whole/messages/situations.h"
#include "tests/simulation/whole/probes.h"
#include "tests/simulation/whole/table.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace {

using namespace sim::features;

// Fewer runs may miss a situation by chance.
constexpr std::uint64_t kRunsForAllSituations = 100;

// Returns false if a situation has not occurred.
bool report_situations() {
  using sim::messages::situation_counts;
  for (std::size_t i = 0; i < situation_counts.size(); ++i)
    std::cout << situation_counts[i] << " times " << sim::messages::kSituationNames[i] << "\n";
  return std::ranges::count(situation_counts, 0U) == 0;
}

std::optional<std::uint64_t> run_messages(std::uint64_t seed, bool prints_history) {
  sim::messages::Cluster cluster(seed, prints_history ? &std::cout : nullptr);
  std::optional<std::string> violation;
  try {
    cluster.run();
    violation = cluster.ledger().violation();
  } catch (const goakt::TestFailure& failure) {
    violation = failure.what();
  }
  if (!violation) return cluster.ledger().digest();
  std::cout << "--seed " << seed << " --messages --history: " << *violation << std::endl;
  return std::nullopt;
}

std::optional<std::uint64_t> run_features(std::uint64_t seed, bool prints_history,
                                          std::string_view only_rule, Table& table) {
  // Consecutive seeds go through all ordered pairs.
  const auto all = Events::all();
  const Event& first = all[seed % all.size()];
  const Event& second = all[(seed / all.size() + 8 * seed) % all.size()];
  bool has_passed = true;
  const auto report = [&](const std::string& what) {
    std::cout << "--seed " << seed << " --history: " << first.name << " and " << second.name << ": "
              << what << std::endl;
    has_passed = false;
  };
  Deployment deployment(seed, prints_history ? &std::cout : nullptr);
  try {
    Events events(deployment, first, second);
    events.prepare();
    if (!deployment.start_application()) deployment.cluster.fail("the application has not started");
    deployment.set_rules();
    Probes probes(deployment, events.keep_memory());
    deployment.travellers.begin(
        {.keeps_memory = events.keep_memory(), .keeps_messages = events.are_operations()});
    deployment.pass(std::chrono::seconds(4));
    events.run();
    deployment.travellers.settle();
    probes.expect_recovery();
    deployment.travellers.finish();
  } catch (const goakt::TestFailure& failure) {
    report(failure.what());
    return std::nullopt;
  }
  for (const auto& [rule, feature, what] :
       table.add(first, second, deployment.verdict.violations()))
    if (only_rule.empty() || rule == only_rule)
      report(std::string(rule) + " of " + feature_name(feature) + ": " + what);
  return has_passed ? std::optional(deployment.verdict.digest()) : std::nullopt;
}

}  // namespace

int main(int argc, char** argv) {
  sim::Sweep sweep;
  bool prints_history = false, follows_messages = false;
  std::string_view only_rule;
  const auto own_option = [&](std::string_view option, const auto&) {
    if (option == "--history") return prints_history = true;
    if (option == "--messages") return follows_messages = true;
    only_rule = option.starts_with("--") ? option.substr(2) : "";
    return only_rule == kSafety || only_rule == kRecovery || only_rule == kHonesty;
  };
  if (!sweep.parse(argc, argv, own_option)) return 2;
  Table table, of_repetitions;
  std::set<std::uint64_t> seeds;
  const int status = sweep.run([&](std::uint64_t seed) {
    const bool is_new = seeds.insert(seed).second;
    if (follows_messages) return run_messages(seed, prints_history);
    return run_features(seed, prints_history, only_rule, is_new ? table : of_repetitions);
  });
  if (seeds.size() < 2 || !sim::active_fault.empty()) return status;
  if (!follows_messages)
    table.print(std::cout);
  else if (status == 0 && seeds.size() >= kRunsForAllSituations && !report_situations())
    return 1;
  return status;
}
