#pragma once

#include <cstdint>

namespace goakt::cluster {

// What gossip says about a member. It is evidence, from which the Authority derives a Standing.
enum class Liveness : std::uint8_t { alive, suspect, failed, left };

// A suspect counts, because it may still refute the suspicion.
constexpr bool is_live(Liveness liveness) {
  return liveness == Liveness::alive || liveness == Liveness::suspect;
}

}  // namespace goakt::cluster
