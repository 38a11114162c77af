#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/random.h"

#include <algorithm>

namespace goakt {

// Computes exponentially growing delays between retries or polls. The delay doubles from `initial`
// up to `max`. With jitter, it can exceed `max` by up to `initial`.
struct Backoff {
  Timespan initial = std::chrono::milliseconds(1);  // the shortest delay
  Timespan max = std::chrono::seconds(1);           // where the doubling ends

  // Returns initial * 2^(failed_attempts - 1), but at most `max`.
  Duration after(unsigned failed_attempts) const noexcept {
    const Duration longest = max;
    Duration delay = std::min<Duration>(initial, longest);
    for (unsigned i = 1; i < failed_attempts && delay > Duration::zero() && delay < longest; ++i)
      delay = delay > longest / 2 ? longest : delay * 2;
    return delay;
  }

  // Returns a random delay, so that callers which failed together do not retry together. After n
  // failed attempts it is initial + r, where r is in [2^n * initial, 2^(n+1) * initial) or, if that
  // exceeds `max`, in [max/2, max). Activities are retried with these delays.
  Duration jittered(unsigned failed_attempts, Rng& rng) const noexcept {
    const auto jitter = [&rng](double base) { return base * (1.0 + rng.uniform()); };
    // Floating point, because integers could overflow before they exceed `max`.
    double r = jitter(static_cast<double>(initial.count()));
    for (unsigned i = 0; i < std::min(failed_attempts, 64U); ++i) r *= 2;
    const auto limit = static_cast<double>(max.count());
    if (r > limit) r = jitter(limit / 2);
    return initial + Duration(static_cast<Duration::rep>(r));
  }
};

}  // namespace goakt
