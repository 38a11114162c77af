#pragma once

#include "bench/counts/kernel_counter.h"
#include "bench/counts/library_calls.h"
#include "bench/harness/benchmark.h"

#include <cstdint>
#include <functional>
#include <string>

namespace goakt::bench {

// Counts what an operation costs, summed over all threads and processes of a workload. Counting
// takes time, so a workload reports either counts or times.
class Counters {
 public:
  // Requires: the workload has started no thread and no process yet.
  explicit Counters(Run& run);

  // Calls pass(batch) to warm up, and then several times more. Each of those batches adds a value
  // to the figures "OPERATION.allocations", ".round-trips", ".system-calls", ".socket-calls" and
  // ".context-switches". Periodic work of the nodes only raises some of these values, so their
  // median ignores it, and their minimum does so even on a busy machine.
  void report(const std::string& operation, std::uint64_t batch,
              const std::function<void(std::uint64_t)>& pass);

 private:
  struct Totals;

  Totals totals() const;

  Run& run_;
  const LibraryCalls& library_ = count_library_calls();
  const KernelCounter system_calls_ = KernelCounter::system_calls();
  const KernelCounter socket_calls_ = KernelCounter::socket_calls();
  const KernelCounter context_switches_ = KernelCounter::context_switches();
};

}  // namespace goakt::bench
