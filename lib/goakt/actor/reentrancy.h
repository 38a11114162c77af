#pragma once

#include <cstdint>

namespace goakt {

// What an actor does with other messages while it waits for a reply (GoAkt's reentrancy package).
enum class ReentrancyMode : std::uint8_t {
  off = 0,                  // ctx.request fails
  allow_all = 1,            // the actor handles other messages meanwhile
  stash_non_reentrant = 2,  // user messages wait and keep their order
};

// Applies to ctx.request. Coroutine handlers behave as with stash_non_reentrant unless the mode is
// allow_all.
struct Reentrancy {
  ReentrancyMode mode = ReentrancyMode::off;  // the default for the actor's requests
  int max_in_flight = 0;                      // no limit if zero or negative
};

}  // namespace goakt
