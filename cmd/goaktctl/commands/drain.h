#pragma once

#include "requests/simple_command.h"

#include <vector>

namespace goaktctl {

// The help of --accept-losses and --require-lossless.
inline constexpr const char* kAcceptLossesHelp =
    "also move what has no snapshot and loses its state; --yes does not imply this";
inline constexpr const char* kRequireLosslessHelp =
    "refuse every loss, also of timers, of idle grains and of actors that cannot move";

// The flags that say how a drain moves work. `drain` and `cluster roll` both have them.
std::vector<RequestPart> drain_options();

}  // namespace goaktctl
