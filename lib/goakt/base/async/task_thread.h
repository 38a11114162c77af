#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/thread_role.h"

#include <memory>
#include <thread>

namespace goakt {

class TaskQueue;

// The thread of an executor, which several strands can share.
class TaskThread {
 public:
  // `name` must be a literal.
  TaskThread(const char* name, ThreadRole role);
  // Calls stop().
  ~TaskThread();
  TaskThread(const TaskThread&) = delete;
  TaskThread& operator=(const TaskThread&) = delete;

  // The result may be used for longer than this object. It drops its tasks then.
  Executor executor() const;

  // Waits for the running task and drops the others. Must not be called by a task.
  void stop();

 private:
  const std::shared_ptr<TaskQueue> queue_;
  std::thread thread_;
};

}  // namespace goakt
