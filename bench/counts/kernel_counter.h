#pragma once

#include <cstdint>
#include <string>

namespace goakt::bench {

// A counter of perf_event_open(2). It covers the thread that creates it, and all threads and
// processes that descend from that thread afterwards. Opening it requires root, and for system
// calls also /sys/kernel/tracing.
class KernelCounter {
 public:
  static KernelCounter system_calls();
  // The system calls that send, receive or poll.
  static KernelCounter socket_calls();
  static KernelCounter context_switches();

  ~KernelCounter();
  KernelCounter(const KernelCounter&) = delete;
  KernelCounter& operator=(const KernelCounter&) = delete;

  // Returns false if the kernel has refused the counter, whose value then stays zero.
  bool is_open() const { return descriptor_ >= 0; }

  std::uint64_t value() const;

 private:
  KernelCounter(std::uint32_t type, std::uint64_t event, const std::string& filter);

  int descriptor_;
};

}  // namespace goakt::bench
