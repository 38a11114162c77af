#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/random.h"

#include <algorithm>

namespace goakt {

// Exponential backoff with jitter: the delays between retries, for example of an activity.
//
// After n failed attempts the delay is initial + r, where r is random in
// [2^n * initial, 2^(n+1) * initial) or, if that exceeds `max`, in [max/2, max).
struct RetryBackoff {
  Timespan initial = std::chrono::milliseconds(1);  // is part of each delay
  Timespan max = std::chrono::seconds(1);           // bounds the random part

  // Returns the delay before the next attempt.
  Duration after(unsigned failed_attempts, Rng& rng) const noexcept {
    const auto jitter = [&rng](double base) { return base * (1.0 + rng.uniform()); };
    // Floating point, because integers could overflow before they exceed `max`.
    double r = jitter(static_cast<double>(initial.count()));
    for (unsigned i = 0; i < std::min(failed_attempts, 64U); ++i) r *= 2;
    const auto limit = static_cast<double>(max.count());
    if (r > limit) r = jitter(limit / 2);
    return initial + Duration(static_cast<Duration::rep>(r));
  }
};

// The delay before a supervisor restarts an actor: initial * 2^(faults - 1), but at most `max`.
// There is no delay if both are zero.
struct ExponentialBackoff {
  Duration initial = Duration::zero();  // the first delay
  Duration max = Duration::zero();      // the longest delay

  // Returns the delay after that many faults in a row.
  Duration after(unsigned faults) const noexcept {
    Duration delay = std::min(initial, max);
    for (unsigned i = 1; i < faults && delay > Duration::zero() && delay < max; ++i)
      delay = delay > max / 2 ? max : delay * 2;
    return delay;
  }
};

}  // namespace goakt
