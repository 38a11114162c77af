#pragma once

#include "goakt/base/sanitizers.h"

#include <atomic>

namespace goakt::internal {

// An asymmetric store-load barrier. It orders "publish work, then check for sleeping workers"
// against "go to sleep, then check for published work". Senders pay for light_fence(), which costs
// nothing if the kernel has membarrier(2); heavy_fence() of the sleeping worker then makes every
// running thread of the process pass a full barrier.

// Set if membarrier(2) is available.
extern const bool kMembarrier;
#if GOAKT_TSAN
inline std::atomic<int> fence_word{0};
#endif

inline void light_fence() {
#if GOAKT_TSAN
  // TSan does not model fences, but it orders read-modify-writes of one word: the second one sees
  // everything that happened before the first.
  fence_word.fetch_add(0, std::memory_order_acq_rel);
#else
  if (kMembarrier)
    std::atomic_signal_fence(std::memory_order_seq_cst);
  else
    std::atomic_thread_fence(std::memory_order_seq_cst);
#endif
}

void heavy_fence();

}  // namespace goakt::internal
