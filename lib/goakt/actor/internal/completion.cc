#include "goakt/actor/internal/completion.h"

#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

namespace goakt::internal {

void wait_in_system(System& system, const std::function<bool(Duration)>& wait_for,
                    Duration timeout) {
  GOAKT_ASSERT(thread_role != ThreadRole::control);
  const GateScope ungated(nullptr);
  const auto is_done = [&] { return wait_for(Duration::zero()); };
  if (system.dispatcher.seeded()) return static_cast<void>(system.run_until(is_done, timeout));
  Worker* worker = this_thread.worker;
  if (worker == nullptr) return static_cast<void>(wait_for(timeout));
  // A waiting worker runs other actors, because what it waits for may be queued behind it. One
  // level deep only: if one of these actors waits, too, the thread blocks. So does the callback of
  // a loop, within which no actor may run.
  static thread_local bool helping = false;
  if (helping || thread_role != ThreadRole::application) {
    WorkerPool::hand_over();
    return static_cast<void>(wait_for(timeout));
  }
  helping = true;
  const TimePoint deadline = time_after(system.clock.now(), timeout);
  while (!is_done() && system.clock.now() < deadline)
    if (!worker->pool->run_one(*worker)) wait_for(std::chrono::microseconds(200));
  helping = false;
}

}  // namespace goakt::internal
