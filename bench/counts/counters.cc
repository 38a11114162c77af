#include "bench/counts/counters.h"

#include <cstdio>

namespace goakt::bench {

namespace {

constexpr int kBatches = 10;

}  // namespace

struct Counters::Totals {
  std::uint64_t allocations;
  std::uint64_t sends;
  std::uint64_t system_calls;
  std::uint64_t socket_calls;
  std::uint64_t context_switches;
};

Counters::Counters(Run& run) : run_(run) {
  if (!system_calls_.is_open() || !socket_calls_.is_open() || !context_switches_.is_open())
    std::fputs("goakt_bench: the kernel's counts require root and /sys/kernel/tracing\n", stderr);
}

Counters::Totals Counters::totals() const {
  return {library_.allocations, library_.sends, system_calls_.value(), socket_calls_.value(),
          context_switches_.value()};
}

void Counters::report(const std::string& operation, std::uint64_t batch,
                      const std::function<void(std::uint64_t)>& pass) {
  pass(batch);
  for (int i = 0; i < kBatches; ++i) {
    const Totals before = totals();
    pass(batch);
    const Totals after = totals();
    const auto add = [&](const char* name, std::uint64_t Totals::*total, double weight = 1) {
      const auto count = static_cast<double>(after.*total - before.*total);
      run_.report(operation + "." + name, weight * count / static_cast<double>(batch), kCountUnit);
    };
    add("allocations", &Totals::allocations);
    add("round-trips", &Totals::sends, 0.5);
    if (system_calls_.is_open()) add("system-calls", &Totals::system_calls);
    if (socket_calls_.is_open()) add("socket-calls", &Totals::socket_calls);
    if (context_switches_.is_open()) add("context-switches", &Totals::context_switches);
  }
}

}  // namespace goakt::bench
