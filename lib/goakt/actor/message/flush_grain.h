#pragma once

#include "goakt/actor/message/grain_source.h"

#include <cstdint>
#include <string>

namespace goakt::internal {

// An ask that follows earlier tells to a grain through a node that passes them on. The runtime
// replies (docs/internals/moves.md#the-order-of-tells-to-a-grain).
struct FlushGrain {
  enum class Purpose : std::uint8_t {
    // Later tells will go to `node`. On another node, the flush waits in the mailbox, because that
    // node may have to pass the tells on again.
    new_route,
    // A new activation waits for the mailbox of its predecessor, which ran on `node`.
    leftovers,
    // A sender or its node may leave when the tells are in a mailbox.
    arrival,
  };

  Purpose purpose = Purpose::new_route;
  // The source of the tells that it follows, on the node that gets it. It waits where they do.
  GrainSource source = GrainSource::other_node;
  // goakt://SYSTEM@HOST:PORT/. Each node that sends the flush along its trail appends itself.
  std::string node = {};
};

}  // namespace goakt::internal
