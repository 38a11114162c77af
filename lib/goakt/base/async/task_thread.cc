#include "goakt/base/async/task_thread.h"

#include "goakt/base/async/task_queue.h"
#include "goakt/base/checked_time.h"

#include <utility>

namespace goakt {

TaskThread::TaskThread(std::string name, ThreadRole role)
    : queue_(std::make_shared<TaskQueue>()), thread_(std::move(name), 1, role) {
  thread_.submit([queue = queue_] {
    while (const auto task = queue->take()) task();
  });
}

TaskThread::~TaskThread() {
  stop();
}

Executor TaskThread::executor() const {
  return std::bind_front(&TaskQueue::add, queue_);
}

void TaskThread::repeat(Step step, Duration delay) {
  MutexLock lock(mutex_);
  step_ = std::move(step);
  next_step_ = queue_->add(delay, [this] { run_step(); });
}

void TaskThread::schedule_step(Duration delay) {
  MutexLock lock(mutex_);
  if (!step_) return;
  if (next_step_) {
    if (next_step_->due <= time_after(SystemClock::instance().now(), delay)) return;
    queue_->cancel(*next_step_);
  }
  next_step_ = queue_->add(delay, [this] { run_step(); });
}

void TaskThread::run_step() {
  {
    MutexLock lock(mutex_);
    // wake() may have replaced the timer just when it fired.
    queue_->cancel(*std::exchange(next_step_, std::nullopt));
  }
  schedule_step(step_());
}

void TaskThread::request_stop() {
  queue_->stop();
}

bool TaskThread::is_stop_requested() const {
  return queue_->is_stopped();
}

bool TaskThread::stop(TimePoint deadline) {
  request_stop();
  if (!thread_.stop(deadline)) return false;
  Step dropped;  // It may own the owner of this object, and is destroyed without the mutex.
  MutexLock lock(mutex_);
  dropped.swap(step_);
  return true;
}

}  // namespace goakt
