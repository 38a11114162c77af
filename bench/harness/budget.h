#pragma once

#include "bench/harness/results.h"

#include <span>
#include <string>
#include <vector>

namespace goakt::bench {

// The most that an operation may cost. A budget applies to the cheapest batch of the operation, and
// exists only for counts that do not depend on how the kernel schedules the threads.
struct Budget {
  const char* figure;
  double limit;
};

extern const std::span<const Budget> kBudgets;

// Returns a sentence for each budget that is exceeded, or whose figure was not counted.
std::vector<std::string> overruns(std::span<const Budget> budgets, const Results& results);

// Runs the workloads of kBudgets with the program `self`, and prints their counts and overruns.
// Returns true if there is no overrun.
bool check_budgets(const std::string& self);

}  // namespace goakt::bench
