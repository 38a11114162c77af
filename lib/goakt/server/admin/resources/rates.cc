#include "goakt/server/admin/resources/rates.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <thread>

namespace goakt::admin {

namespace {

// Several clients that watch the same actor must not shorten the interval for each other.
constexpr std::chrono::milliseconds kShortestWindow{500};
constexpr std::chrono::seconds kIdleAfter{1};

Rates::Rate rate_over(std::uint64_t messages, std::chrono::duration<double> window) {
  const double seconds = std::max(window.count(), 1e-3);
  return {static_cast<double>(messages) / seconds, seconds};
}

std::optional<Rates::Rate> rate_without_sample(const Pid& pid, std::uint64_t processed) {
  if (pid.uptime() <= Rates::kLongestWindow && pid.restart_count() == 0)
    return rate_over(processed, pid.uptime());
  const std::chrono::milliseconds idle(activity_clock_ms(*pid.system()) - last_activity_ms(pid));
  // The time of the last activity is that of the last turn that has ended.
  if (idle >= kIdleAfter && pid.mailbox_depth() == 0) return rate_over(0, kIdleAfter);
  return std::nullopt;
}

}  // namespace

void Rates::await_samples() {
  std::this_thread::sleep_for(kFirstWindow);
}

std::optional<Rates::Rate> Rates::of(const Pid& pid, Clock::time_point now) {
  const std::uint64_t processed = pid.processed_count();
  MutexLock lock(mutex_);
  const auto found = samples_.find(pid);
  if (found != samples_.end() && now - found->second.at <= kLongestWindow) {
    Sample& last = found->second;
    if (now - last.at < (last.rate ? kShortestWindow : kFirstWindow)) return last.rate;
    last = {now, processed,
            rate_over(processed - std::min(processed, last.processed), now - last.at)};
    return last.rate;
  }
  const std::optional<Rate> rate = rate_without_sample(pid, processed);
  if (found == samples_.end() && samples_.size() >= kMaxSamples)
    std::erase_if(samples_,
                  [&](const auto& entry) { return now - entry.second.at > kLongestWindow; });
  if (found != samples_.end() || !at_limit(Limit::rate_samples, samples_.size() >= kMaxSamples))
    samples_.insert_or_assign(pid, Sample{now, processed, rate});
  return rate;
}

}  // namespace goakt::admin
