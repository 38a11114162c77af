#include "goakt/plugin/internal/timed_call.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/mutex.h"
#include "goakt/plugin/application.h"

#include <chrono>
#include <utility>
#include <vector>

namespace goakt::plugin {

namespace {

struct AbandonedThreads {
  // The object is never destroyed, because that would wait for the threads.
  static AbandonedThreads& instance() {
    static auto& all = *new AbandonedThreads;
    return all;
  }

  void remove_ended() GOAKT_REQUIRES(mutex) {
    const TimePoint now = SystemClock::instance().now();
    std::erase_if(threads, [now](const auto& thread) { return thread->stop(now); });
  }

  Mutex mutex;
  std::vector<std::unique_ptr<TaskThread>> threads GOAKT_GUARDED_BY(mutex);
};

}  // namespace

bool has_abandoned_calls() {
  AbandonedThreads& all = AbandonedThreads::instance();
  MutexLock lock(all.mutex);
  all.remove_ended();
  return !all.threads.empty();
}

std::optional<Status> call_within(Duration timeout, std::function<Status()> function,
                                  const std::function<bool()>& is_cancelled) {
  constexpr std::chrono::milliseconds kPollInterval{100};
  const TimePoint deadline = time_after(SystemClock::instance().now(), timeout);
  const auto done = std::make_shared<Completion<>>();
  auto thread = std::make_unique<TaskThread>("goakt-lifecycle");
  thread->executor()({}, [done, run = std::move(function)] { done->finish(guarded(run)); });
  while (!done->wait_for(kPollInterval)) {
    if (SystemClock::instance().now() < deadline && !is_cancelled()) continue;
    abandon(std::move(thread));
    return std::nullopt;
  }
  return done->wait();
}

void abandon(std::unique_ptr<TaskThread> thread) {
  AbandonedThreads& all = AbandonedThreads::instance();
  MutexLock lock(all.mutex);
  all.threads.push_back(std::move(thread));
  all.remove_ended();
}

}  // namespace goakt::plugin
