#include "goakt/actor/inspection/virtual_time.h"

#include "goakt/actor/internal/system.h"
#include "goakt/base/checked_time.h"

#include <algorithm>

namespace goakt {

bool run_until(ActorSystem& system, const std::function<bool()>& done, Duration limit) {
  internal::System& runtime = internal::System::of(system);
  Clock& clock = runtime.clock;
  const TimePoint deadline = time_after(clock.now(), limit);
  for (;;) {
    runtime.timers.fire_due();
    if (done()) return true;
    if (runtime.dispatcher.run_one()) continue;
    const TimePoint now = clock.now();
    if (now >= deadline) return false;
    clock.sleep_for(std::min(deadline, runtime.timers.next()) - now);
  }
}

TimePoint next_timer(const ActorSystem& system) {
  return internal::System::of(system).timers.next();
}

}  // namespace goakt
