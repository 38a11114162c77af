#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <cstddef>

// How intervals and timeouts depend on n, the number of members. Same formulas as memberlist's.
namespace goakt::gossip {

// Returns how often each member transmits a broadcast: `multiplier` times the number of decimal
// digits of n.
GOAKT_INTERNAL_API unsigned retransmit_limit(unsigned multiplier, std::size_t n);

// Returns the time between two push/pulls. It grows beyond 32 members, because a push/pull carries
// the whole member table.
GOAKT_INTERNAL_API Duration push_pull_interval(Duration base, std::size_t n);

// The time for which gossip suspects a member before declaring it dead. It is `max` if no other
// member confirms the suspicion, and decreases to `min` as the confirmations reach
// `expected_confirmations`.
struct SuspicionTimes {
  Duration min{};
  Duration max{};
  unsigned expected_confirmations = 0;
};

GOAKT_INTERNAL_API SuspicionTimes suspicion_times(unsigned multiplier, unsigned max_multiplier,
                                                  Duration probe_interval, std::size_t n);

// Returns the time from the start of a suspicion until the member is declared dead.
GOAKT_INTERNAL_API Duration suspicion_timeout(const SuspicionTimes& times, unsigned confirmed);

}  // namespace goakt::gossip
