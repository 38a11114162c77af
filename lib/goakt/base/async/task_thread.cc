#include "goakt/base/async/task_thread.h"

#include "goakt/base/async/task_queue.h"

#include <functional>

namespace goakt {

TaskThread::TaskThread(const char* name, ThreadRole role)
    : queue_(std::make_shared<TaskQueue>()), thread_([this, name, role] {
        name_thread(name, role);
        while (const auto task = queue_->take()) task();
      }) {}

TaskThread::~TaskThread() {
  stop();
}

Executor TaskThread::executor() const {
  return std::bind_front(&TaskQueue::add, queue_);
}

void TaskThread::stop() {
  queue_->stop();
  if (thread_.joinable()) thread_.join();
}

}  // namespace goakt
