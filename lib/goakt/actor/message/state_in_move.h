#pragma once

#include <cstdint>

namespace goakt {

// What a move to another node does to the state of an actor or a grain. The values are part of the
// protocol.
enum class StateInMove : std::uint8_t {
  // It is lost, so only the end of a process moves the actor without an operator's consent.
  lost,
  // The class can save a snapshot, or is durable. Whether it saves one is certain only at the move.
  saved,
  // The actor is stateless.
  none,
  // It is lost, but the grain may be deactivated at any time, so that needs no consent.
  transient,
};

// Reads a value that another node has sent. What is unknown counts as lost.
constexpr StateInMove state_in_move_from(std::uint32_t value) {
  return value <= static_cast<std::uint32_t>(StateInMove::transient)
             ? static_cast<StateInMove>(value)
             : StateInMove::lost;
}

}  // namespace goakt
