#pragma once

#include <cstdint>

namespace goakt {

// How far a message for a grain has come. The value counts the connections that it has crossed, so
// those between `passed_on` and `left_over` occur, too.
enum class GrainSource : std::uint8_t {
  this_node,
  other_node,       // that of its sender
  passed_on,        // one node between the sender's and this one
  left_over = 255,  // an activation that has ended without handling it
};

// Returns the source that a message has on the node to which this one sends it.
constexpr GrainSource next_hop(GrainSource source) {
  return source == GrainSource::left_over
             ? source
             : static_cast<GrainSource>(static_cast<std::uint8_t>(source) + 1);
}

}  // namespace goakt
