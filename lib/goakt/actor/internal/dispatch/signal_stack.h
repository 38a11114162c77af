#pragma once

#include "goakt/actor/internal/dispatch/worker_pool.h"

namespace goakt::internal {

void add_signal_stack();

// Gives the calling thread an alternate stack for signal handlers until it ends, unless it has one.
// Without that, no handler could report an actor that has overflowed its stack.
inline void ensure_signal_stack() {
  if (!this_thread.has_signal_stack) [[unlikely]]
    add_signal_stack();
}

}  // namespace goakt::internal
