#pragma once

#include "requests/simple_command.h"

#include <vector>

namespace goaktctl {

// The help of --require-lossless.
inline constexpr const char* kRequireLosslessHelp =
    "refuse to lose state, children or grains that are not durable";

// The flags that say how a drain moves work. `drain` and `cluster roll` both have them.
std::vector<RequestPart> drain_options();

}  // namespace goaktctl
