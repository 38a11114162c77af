#include "goakt/base/task_thread.h"

#include "goakt/base/task_queue.h"

#include <utility>

namespace goakt {

class TaskThread::Queue final : public TaskQueue {};

TaskThread::TaskThread(const char* name, ThreadRole role)
    : queue_(std::make_shared<Queue>()), thread_([this, name, role] {
        name_thread(name, role);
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

void post_repeatedly(PostTask post, Duration interval, std::function<void()> task) {
  post(interval, [post, interval, task = std::move(task)] {
    task();
    post_repeatedly(post, interval, task);
  });
}

}  // namespace goakt
