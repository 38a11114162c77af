#pragma once

#include "goakt/base/export.h"

#include <string>

namespace goakt::telemetry {

// Returns the stacks of all threads of the process. For each thread: its id, name and state, then
// its frames as "#2 libgoakt.so+0x1a2b name".
//
// Interrupts each thread for some microseconds with the signal SIGRTMIN + 9. A thread that blocks
// the signal is listed without frames. Thread-safe; concurrent calls wait for each other.
GOAKT_INTERNAL_API std::string thread_stacks();

}  // namespace goakt::telemetry
