#pragma once

#include "goakt/base/error.h"
#include "goakt/base/export.h"

namespace goakt {

// Sets the function that is called whenever the operating system refuses a thread, or removes it if
// `handler` is null. It is meant to end the process, and may run on any thread and under any lock.
GOAKT_INTERNAL_API void set_thread_refusal_handler(void (*handler)(const Error&));

}  // namespace goakt
