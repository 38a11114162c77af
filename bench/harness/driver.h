#pragma once

#include "bench/harness/options.h"
#include "bench/harness/results.h"

namespace goakt::bench {

struct Measured {
  Results results;
  bool has_failures = false;
};

// Makes options.reps repetitions. Each runs the anchors and then every workload once in every
// program, so that a disturbance of the machine affects both sides of a ratio. options.json is
// rewritten after each program, so an interrupted run keeps its results.
Measured measure(const Options& options, const std::string& self);

}  // namespace goakt::bench
