#pragma once

#include <cstdint>

namespace goakt {

// Where a message for a grain comes from.
enum class GrainSource : std::uint8_t {
  this_node,
  other_node,  // that of its sender
  passed_on,   // a node between the sender's and this one
  left_over,   // an activation that has ended without handling it
};

}  // namespace goakt
