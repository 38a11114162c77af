#include "goakt/actor/internal/completion.h"

#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

namespace goakt::internal {

void Completion::finish(Status status) {
  {
    MutexLock lock(mutex_);
    if (done_) return;
    done_ = true;
    if (!status) error_ = std::move(status).error();
  }
  changed_.notify_all();
}

Status Completion::wait(std::chrono::nanoseconds timeout) {
  MutexLock lock(mutex_);
  if (!changed_.wait_until(lock, time_after(SystemClock::instance().now(), timeout),
                           [this]() GOAKT_REQUIRES(mutex_) { return done_; }))
    return fail(ErrorCode::request_timeout);
  if (error_) return unexpected(error_->clone());
  return {};
}

bool Completion::done() const {
  MutexLock lock(mutex_);
  return done_;
}

Status await_completion(System& system, Completion& completion, Duration timeout) {
  GOAKT_ASSERT(thread_role != ThreadRole::control);
  const GateScope ungated(nullptr);
  Dispatcher& dispatcher = system.dispatcher;
  if (dispatcher.seeded()) {
    system.run_until([&] { return completion.done(); }, timeout);
    return completion.wait({});
  }
  Worker* worker = this_thread.worker;
  if (worker == nullptr) return completion.wait(timeout);
  // A waiting worker runs other actors, because what it waits for may be queued behind it. One
  // level deep only: if one of these actors waits, too, the thread blocks. So does the callback of
  // a loop, within which no actor may run.
  static thread_local bool helping = false;
  if (helping || thread_role != ThreadRole::application) {
    WorkerPool::hand_over();
    return completion.wait(timeout);
  }
  helping = true;
  const TimePoint deadline = time_after(system.clock.now(), timeout);
  while (!completion.done() && system.clock.now() < deadline)
    if (!worker->pool->run_one(*worker))
      static_cast<void>(completion.wait(std::chrono::microseconds(200)));
  helping = false;
  return completion.wait({});
}

}  // namespace goakt::internal
