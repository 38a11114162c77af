#include "goakt/server/admin/resources/rates.h"

#include "goakt/base/limits.h"

#include <algorithm>

namespace goakt::admin {

namespace {

// Several clients that watch the same actor must not shorten the interval for each other.
constexpr std::chrono::milliseconds kShortestWindow{500};
constexpr std::chrono::minutes kLongestWindow{1};

Rates::Rate rate_over(std::uint64_t messages, std::chrono::duration<double> window) {
  const double seconds = std::max(window.count(), 1e-3);
  return {static_cast<double>(messages) / seconds, seconds};
}

}  // namespace

Rates::Rate Rates::of(const Pid& pid, Clock::time_point now) {
  const std::uint64_t processed = pid.processed_count();
  MutexLock lock(mutex_);
  const auto found = samples_.find(pid);
  if (found != samples_.end() && now - found->second.at <= kLongestWindow) {
    Sample& last = found->second;
    if (now - last.at < kShortestWindow) return last.rate;
    last = {now, processed,
            rate_over(processed - std::min(processed, last.processed), now - last.at)};
    return last.rate;
  }
  const Rate rate = rate_over(processed, pid.uptime());
  if (found == samples_.end() && samples_.size() >= kMaxSamples)
    std::erase_if(samples_,
                  [&](const auto& entry) { return now - entry.second.at > kLongestWindow; });
  if (found != samples_.end() || !at_limit(Limit::rate_samples, samples_.size() >= kMaxSamples))
    samples_.insert_or_assign(pid, Sample{now, processed, rate});
  return rate;
}

}  // namespace goakt::admin
