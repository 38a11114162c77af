#include "goakt/actor/internal/pause.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/base/names.h"

#include <chrono>
#include <cstdint>
#include <utility>

namespace goakt::internal {

void Pause::begin_at(TimePoint time) {
  std::int64_t begin = time.time_since_epoch() / std::chrono::milliseconds(1);
  if (begin < 0) begin = kImmediately;
  if (time == TimePoint::max()) begin = kNever;
  MutexLock lock(mutex_);
  begin_ms_.store(begin, std::memory_order_release);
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
  if (cell.has(kInternal | kMoved) || (cell.masked & kMaskPaused) != 0) return;
  // A controller pauses with its endpoint. As long as it answers, the other end of the flow does
  // not look for the endpoint's successor.
  if (cell.has(kSystemActor) && !names::is_controller(cell.name())) return;
  MutexLock lock(mutex_);
  if (!has_begun()) return;
  cell.masked |= kMaskPaused;
  held_.push_back(pid_of(cell));
}

}  // namespace goakt::internal
