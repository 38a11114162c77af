#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <functional>

namespace goakt {

class ActorSystem;

// Runs a system with SystemOptions::seed on the calling thread until `done` returns true. Whenever
// there is nothing to do, the clock advances to the next timer: with a FakeClock at once, with the
// real one by sleeping. Timers, schedules and passivation therefore happen in their order. Returns
// false if `limit` has passed on that clock; everything that was due by then has happened.
//
// `done` is called before each turn and may throw.
GOAKT_INTERNAL_API bool run_until(ActorSystem& system, const std::function<bool()>& done,
                                  Duration limit);

// Returns a time before which no timer of the system is due, or TimePoint::max() if it has none.
GOAKT_INTERNAL_API TimePoint next_timer(const ActorSystem& system);

}  // namespace goakt
