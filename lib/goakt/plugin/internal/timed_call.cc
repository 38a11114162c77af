#include "goakt/plugin/internal/timed_call.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/thread_role.h"
#include "goakt/plugin/application.h"

#include <atomic>
#include <chrono>
#include <future>
#include <thread>
#include <utility>

namespace goakt::plugin {

namespace {

std::atomic<int> abandoned_calls = 0;

}  // namespace

bool has_abandoned_calls() {
  return abandoned_calls != 0;
}

std::optional<Status> call_within(Duration timeout, std::function<Status()> function,
                                  const std::function<bool()>& is_cancelled) {
  constexpr std::chrono::milliseconds kPollInterval{100};
  const TimePoint deadline = time_after(SystemClock::instance().now(), timeout);
  std::packaged_task<Status()> task([function = std::move(function)] { return guarded(function); });
  std::future<Status> result = task.get_future();
  std::thread thread([run = std::move(task)]() mutable {
    name_thread("goakt-hook", ThreadRole::application);
    run();
  });
  while (result.wait_for(kPollInterval) != std::future_status::ready) {
    if (SystemClock::instance().now() < deadline && !is_cancelled()) continue;
    abandon(std::move(thread));
    return std::nullopt;
  }
  thread.join();
  return result.get();
}

void abandon(std::thread thread) {
  ++abandoned_calls;
  std::thread([late = std::move(thread)]() mutable {
    name_thread("goakt-hook", ThreadRole::application);
    late.join();
    --abandoned_calls;
  }).detach();
}

}  // namespace goakt::plugin
