#pragma once

#include "requests/simple_command.h"

#include <vector>

namespace goaktctl {

// The flags that say how a drain moves work. `drain` and `cluster roll` both have them.
std::vector<RequestPart> drain_options();

}  // namespace goaktctl
