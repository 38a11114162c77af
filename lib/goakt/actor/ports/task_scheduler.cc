#include "goakt/actor/ports/task_scheduler.h"

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/system.h"

#include <utility>

namespace goakt {

TaskScheduler::TaskScheduler(ActorSystem& system) : system_(internal::System::of(system)) {}

bool TaskScheduler::prepare_wait(const std::function<bool()>& is_ready, Duration timeout) const {
  if (system_.dispatcher.seeded()) return system_.run_until(is_ready, timeout);
  internal::WorkerPool::hand_over();
  return true;
}

void TaskScheduler::at(TimePoint time, std::function<void()> task) const {
  system_.timers.at(time, std::move(task));
}

void TaskScheduler::after(Duration delay, std::function<void()> task) const {
  at(system_.clock.now() + delay, std::move(task));
}

void TaskScheduler::run_in(ThreadPool pool, std::function<void()> task) const {
  system_.dispatcher.submit(pool, std::move(task));
}

void TaskScheduler::post(std::function<void()> task) const {
  // The pool destroys its job in any case: after its turn, or when it has stopped.
  std::shared_ptr<void> finally(nullptr, [task = std::move(task)](void*) {
    // In the latter case this may be a control thread, whose limits protect nothing any more.
    const ThreadRole outer = std::exchange(thread_role, ThreadRole::shared);
    task();
    thread_role = outer;
  });
  run_in(ThreadPool::delivery, [finally = std::move(finally)] {});
}

}  // namespace goakt
