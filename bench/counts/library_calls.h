#pragma once

#include <atomic>
#include <cstdint>

namespace goakt::bench {

// goakt_bench replaces some functions of the C and C++ libraries with ones that count a call and
// pass it on. That requires no privileges, and costs about a nanosecond while nothing is counted.
struct LibraryCalls {
  std::atomic<std::uint64_t> allocations{0};  // malloc, operator new and their variants
  std::atomic<std::uint64_t> sends{0};        // successful calls of send and sendmsg
};

// Begins to count in this process and in those that it forks from now on, and returns their sums.
// Requires: the process has no other thread yet.
const LibraryCalls& count_library_calls();

}  // namespace goakt::bench
