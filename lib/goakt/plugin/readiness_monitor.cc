#include "goakt/plugin/readiness_monitor.h"

#include "goakt/base/errors.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"
#include "goakt/plugin/internal/timed_call.h"

#include <chrono>
#include <optional>
#include <utility>

namespace goakt::plugin {

namespace {

constexpr std::chrono::seconds kReadinessInterval{1};
constexpr std::chrono::seconds kReadinessTimeout{5};

}  // namespace

struct ReadinessMonitor::State {
  void repeat(const std::function<Status()>& check, const Logger& log) {
    name_thread("goakt-readiness", ThreadRole::application);
    bool has_failed = false;
    MutexLock lock(mutex);
    while (!is_stopped) {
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
      changed.notify_all();
      changed.wait_for(lock, kReadinessInterval,
                       [this]() GOAKT_REQUIRES(mutex) { return is_stopped; });
    }
  }

  Mutex mutex;
  CondVar changed;
  std::string failure GOAKT_GUARDED_BY(mutex) = "it has no result yet";
  std::optional<TimePoint> running_since GOAKT_GUARDED_BY(mutex);
  bool is_stopped GOAKT_GUARDED_BY(mutex) = false;
};

ReadinessMonitor::ReadinessMonitor(std::function<Status()> check, Logger log)
    : state_(std::make_shared<State>()),
      thread_(&State::repeat, state_, std::move(check), std::move(log)) {}

std::string ReadinessMonitor::failure() const {
  MutexLock lock(state_->mutex);
  const std::optional<TimePoint> since = state_->running_since;
  if (since && SystemClock::instance().now() - *since > kReadinessTimeout)
    return "it has not returned for more than 5 s";
  return state_->failure;
}

void ReadinessMonitor::request_stop() {
  MutexLock lock(state_->mutex);
  state_->is_stopped = true;
  state_->changed.notify_all();
}

bool ReadinessMonitor::join(TimePoint deadline) {
  State& state = *state_;
  MutexLock lock(state.mutex);
  const bool is_idle = state.changed.wait_until(
      lock, deadline, [&]() GOAKT_REQUIRES(state.mutex) { return !state.running_since; });
  lock.unlock();
  if (is_idle)
    thread_.join();
  else
    abandon(std::move(thread_));
  return is_idle;
}

}  // namespace goakt::plugin
