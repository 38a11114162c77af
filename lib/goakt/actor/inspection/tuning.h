#pragma once

#include "goakt/base/export.h"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace goakt {

class ActorSystem;

// Options that can be changed while the system runs. Thread-safe.

// Changes SystemOptions::stall_warning. Applies from the next check of the workers on.
GOAKT_API void set_stall_warning(ActorSystem& system, std::chrono::milliseconds limit);
// Changes SystemOptions::mailbox_soft_limit. Applies from each actor's next turn on.
GOAKT_API void set_mailbox_soft_limit(ActorSystem& system, std::uint64_t limit);

// Sets the number of threads for the runtime's own actors. The default is one. Call before start()
// only.
GOAKT_API void set_system_threads(ActorSystem& system, std::size_t threads);

}  // namespace goakt
