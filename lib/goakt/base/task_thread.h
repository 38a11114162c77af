#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/thread_role.h"

#include <functional>
#include <memory>
#include <thread>

namespace goakt {

// Runs a task after a delay, and never before it returns. Tasks run one at a time, those with the
// same time in the order of the calls. Thread-safe.
using PostTask = std::function<void(Duration delay, std::function<void()> task)>;

// An executor with one thread, which several strands can share.
class TaskThread {
 public:
  // `name` must be a literal.
  TaskThread(const char* name, ThreadRole role);
  // Calls stop().
  ~TaskThread();
  TaskThread(const TaskThread&) = delete;
  TaskThread& operator=(const TaskThread&) = delete;

  // The result may be used for longer than this object. It drops its tasks then.
  PostTask poster() const;
  // Waits for the running task and drops the others. Must not be called by a task.
  void stop();

 private:
  class Queue;

  const std::shared_ptr<Queue> queue_;
  std::thread thread_;
};

// Calls `task` at that interval until `post` drops its tasks.
void post_repeatedly(PostTask post, Duration interval, std::function<void()> task);

}  // namespace goakt
