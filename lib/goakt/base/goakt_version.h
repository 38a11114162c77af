#pragma once

#include <cstdint>

namespace goakt {

// The release of GoAkt (Go) whose wire formats a node sends. What it accepts does not depend on it.
enum class GoaktVersion : std::uint8_t {
  // Also for earlier releases.
  v4_4,
  v4_6,
};

}  // namespace goakt
