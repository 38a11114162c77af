#include "goakt/actor/internal/pause.h"

#include "goakt/actor/internal/control.h"

#include <utility>

namespace goakt::internal {

void Pause::begin_at(TimePoint time) {
  MutexLock lock(mutex_);
  begin_ms_.store(time.time_since_epoch() / kUnit, std::memory_order_release);
  if (has_begun()) return;
  const std::vector<Pid> held = std::exchange(held_, {});
  lock.unlock();
  for (const Pid& actor : held)
    post(actor, [this](Cell& cell) {
      cell.masked &= static_cast<std::uint8_t>(~kMaskPaused);
      if (has_begun()) hold(cell);  // Another pause has begun since this task was posted.
    });
}

void Pause::hold(Cell& cell) {
  if (cell.has(kSystemActor | kInternal | kMoved) || (cell.masked & kMaskPaused) != 0) return;
  MutexLock lock(mutex_);
  if (!has_begun()) return;
  cell.masked |= kMaskPaused;
  held_.push_back(pid_of(cell));
}

}  // namespace goakt::internal
