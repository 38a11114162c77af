#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <functional>
#include <memory>
#include <utility>

namespace goakt {

// An executor for a FakeClock. A task with a delay waits for run_due(). One without runs at once,
// so that a call has had all of its effects when it returns. Thread-safe.
class ManualExecutor {
 public:
  explicit ManualExecutor(Clock& clock) : clock_(clock) {}

  // The result drops its tasks when this object is gone.
  Executor executor() const {
    return [&clock = clock_, weak = std::weak_ptr(timers_)](Duration delay,
                                                            std::function<void()> task) {
      if (delay <= Duration::zero()) return task();
      if (const auto timers = weak.lock()) {
        MutexLock lock(timers->mutex);
        timers->tasks.at(clock.now() + delay, std::move(task));
      }
    };
  }

  void run_due() {
    while (const auto task = take_due()) task();
  }

 private:
  struct Timers {
    Mutex mutex;
    TimerQueue<> tasks;
  };

  std::function<void()> take_due() {
    MutexLock lock(timers_->mutex);
    return timers_->tasks.take_due(clock_.now());
  }

  Clock& clock_;
  const std::shared_ptr<Timers> timers_ = std::make_shared<Timers>();
};

}  // namespace goakt
