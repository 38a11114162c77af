#include "bench/harness/budget.h"

#include "bench/harness/program.h"

#include <cstdio>
#include <set>
#include <sstream>
#include <string_view>

namespace goakt::bench {

namespace {

// Each limit is slightly above the count. Lower it when a change saves work.
constexpr Budget kBudgetTable[] = {
    {"counts-local.ask.allocations", 0.1},
    {"counts-local.grain-ask.allocations", 0.1},
    {"counts-local.ping-pong.allocations", 0.1},
    {"counts-remote.ask.allocations", 7.5},
    {"counts-remote.ask.round-trips", 1.1},
    {"counts-remote.ask-actor.allocations", 7},
    {"counts-remote.ask-actor.round-trips", 1.1},
    {"counts-remote.ask-256.allocations", 8},
    {"counts-cluster.spawn-one.allocations", 150},
    {"counts-cluster.spawn-one.round-trips", 3.9},
    {"counts-cluster.activate-one.allocations", 160},
    {"counts-cluster.activate-one.round-trips", 3.9},
    {"counts-cluster.lookup-first.allocations", 100},
    {"counts-cluster.lookup-first.round-trips", 0.9},
    {"counts-cluster.lookup.allocations", 62},
    {"counts-cluster.lookup.round-trips", 1.1},
};

// On a busy machine, a node can stand still for so long that a workload fails. A regression
// fails every attempt.
constexpr int kBudgetAttempts = 3;

void run_budgeted_workloads(const Program& program, Results& results) {
  std::set<std::string> workloads;
  for (const Budget& budget : kBudgets) {
    const std::string_view figure = budget.figure;
    workloads.emplace(figure.substr(0, figure.find('.')));
  }
  for (const std::string& workload : workloads) {
    const Output output = program.run("--run=" + workload, true);
    if (!output.trouble.empty())
      std::fprintf(stderr, "%s: %s\n", workload.c_str(), output.trouble.c_str());
    for (const Figure& figure : output.figures) results.add(kOurs, workload, figure, 0);
  }
}

}  // namespace

const std::span<const Budget> kBudgets{kBudgetTable};

std::vector<std::string> overruns(std::span<const Budget> budgets, const Results& results) {
  std::vector<std::string> sentences;
  for (const Budget& budget : budgets) {
    const Series* series = results.find(kOurs, budget.figure);
    const Summary counts = series != nullptr ? series->summary() : Summary();
    std::ostringstream sentence;
    // A counter that misses the calls would otherwise meet every budget.
    if (series == nullptr || (counts.max == 0 && budget.limit >= 1))
      sentence << budget.figure << " was not counted";
    else if (counts.min > budget.limit)
      sentence << budget.figure << " is " << counts.min << ", above its budget of " << budget.limit;
    else
      continue;
    sentences.push_back(sentence.str());
  }
  return sentences;
}

bool check_budgets(const std::string& self) {
  const Program program(std::string(kOurs), {self});
  Results results;
  for (int i = 0; i < kBudgetAttempts && !overruns(kBudgets, results).empty(); ++i)
    run_budgeted_workloads(program, results);
  for (const Budget& budget : kBudgets)
    if (const Series* series = results.find(kOurs, budget.figure))
      std::printf("%-42s %7.2f of %g\n", budget.figure, series->summary().min, budget.limit);
  const auto sentences = overruns(kBudgets, results);
  for (const std::string& sentence : sentences) std::printf("error: %s\n", sentence.c_str());
  return sentences.empty();
}

}  // namespace goakt::bench
