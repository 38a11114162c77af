#include "goakt/actor/inspection/virtual_time.h"

#include "goakt/actor/internal/system.h"

namespace goakt {

bool run_until(ActorSystem& system, const std::function<bool()>& done, Duration limit) {
  return internal::System::of(system).run_until(done, limit);
}

TimePoint next_timer(const ActorSystem& system) {
  return internal::System::of(system).timers.next();
}

}  // namespace goakt
