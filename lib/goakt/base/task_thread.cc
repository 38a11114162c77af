#include "goakt/base/task_thread.h"

#include "goakt/base/task_queue.h"

namespace goakt {

class TaskThread::Queue final : public TaskQueue {};

TaskThread::TaskThread()
    : queue_(std::make_shared<Queue>()), thread_([this] {
        while (const auto task = queue_->take()) task();
      }) {}

TaskThread::~TaskThread() {
  stop();
}

PostTask TaskThread::poster() const {
  return std::bind_front(&Queue::add, queue_);
}

void TaskThread::stop() {
  queue_->stop();
  if (thread_.joinable()) thread_.join();
}

}  // namespace goakt
