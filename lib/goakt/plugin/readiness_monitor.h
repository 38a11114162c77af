#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <string>

namespace goakt::plugin {

// Runs one readiness check of an application periodically on a dedicated thread, and caches the
// result. An HTTP readiness probe reads the cached result, and so never waits for the check.
// Thread-safe, except for join().
class ReadinessMonitor {
 public:
  // Call join() before the destruction.
  ReadinessMonitor(std::function<Status()> check, Logger log);

  // Returns why the check fails, or an empty text.
  std::string failure() const;

  // Prevents further calls of the check.
  void request_stop() { thread_->request_stop(); }

  // After request_stop(). Returns false if a call is still running at the deadline, which is then
  // abandoned.
  bool join(TimePoint deadline);

 private:
  struct State;

  const std::shared_ptr<State> state_;  // shared with the thread, which may be abandoned
  std::unique_ptr<TaskThread> thread_ = std::make_unique<TaskThread>("goakt-checks");
};

}  // namespace goakt::plugin
