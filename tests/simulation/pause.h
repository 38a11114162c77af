#pragma once

#include "goakt/base/clock.h"
#include "tests/simulation/world.h"

#include <algorithm>
#include <chrono>

namespace sim {

// When the actors of a simulated node handle no messages. As in goakt::internal::Pause, only the
// clock decides, so the actors of a frozen process are paused although it has not run since.
struct Pause {
  const goakt::Clock& clock;
  // See RegistryOptions::on_deadline and ControlledActors::on_deadline.
  TimePoint session_deadline = TimePoint::max();
  TimePoint resolver_deadline = TimePoint::max();

  bool has_begun() const {
    const TimePoint begin = std::min(session_deadline, resolver_deadline);
    return clock.coarse_ms() >= begin.time_since_epoch() / std::chrono::milliseconds(1);
  }
};

}  // namespace sim
