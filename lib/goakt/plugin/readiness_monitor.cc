#include "goakt/plugin/readiness_monitor.h"

#include "goakt/base/errors.h"
#include "goakt/base/mutex.h"
#include "goakt/plugin/internal/timed_call.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

namespace goakt::plugin {

namespace {

constexpr std::chrono::seconds kReadinessInterval{1};
constexpr std::chrono::seconds kReadinessTimeout{5};

}  // namespace

struct ReadinessMonitor::State {
  Duration run(const std::function<Status()>& check, const Logger& log) {
    MutexLock lock(mutex);
    running_since = SystemClock::instance().now();
    lock.unlock();
    const Status result = guarded(check);
    if (!result && !has_failed) log.log(LogLevel::warn, "readiness check failed", result.error());
    if (result && has_failed) log.info("readiness check succeeded again");
    has_failed = !result;
    lock.lock();
    running_since.reset();
    failure = result ? "" : result.error().message();
    if (!result && failure.empty()) failure = "an error without a text";
    return kReadinessInterval;
  }

  bool has_failed = false;  // belongs to the thread
  Mutex mutex;
  std::string failure GOAKT_GUARDED_BY(mutex) = "it has no result yet";
  std::optional<TimePoint> running_since GOAKT_GUARDED_BY(mutex);
};

ReadinessMonitor::ReadinessMonitor(std::function<Status()> check, Logger log)
    : state_(std::make_shared<State>()) {
  thread_->repeat(std::bind_front(&State::run, state_, std::move(check), std::move(log)));
}

std::string ReadinessMonitor::failure() const {
  MutexLock lock(state_->mutex);
  const std::optional<TimePoint> since = state_->running_since;
  if (since && SystemClock::instance().now() - *since > kReadinessTimeout)
    return "it has not returned for more than 5 s";
  return state_->failure;
}

bool ReadinessMonitor::join(TimePoint deadline) {
  // An idle thread needs a moment to end, even if no time is left.
  const TimePoint soon = SystemClock::instance().now() + std::chrono::milliseconds(100);
  if (thread_->stop(std::max(deadline, soon))) return true;
  abandon(std::move(thread_));
  return false;
}

}  // namespace goakt::plugin
