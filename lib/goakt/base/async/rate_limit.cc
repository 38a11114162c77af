#include "goakt/base/async/rate_limit.h"

#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>

namespace goakt {

Duration RateLimit::refill(Bucket& bucket, double rate, TimePoint now) const {
  auto& [left, at] = bucket;
  const double passed = std::chrono::duration<double>(now - at).count();
  left = std::min(burst_.count() * rate, left + passed * rate);
  at = now;
  if (left >= 1) return {};
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double>((1 - left) / rate));
}

void RateLimit::forget_oldest() {
  by_caller_.erase(entries_.front().caller);
  entries_.pop_front();
}

RateLimit::Entry& RateLimit::entry_of(std::string_view caller, TimePoint now) {
  if (const auto found = by_caller_.find(caller); found != by_caller_.end()) {
    entries_.splice(entries_.end(), entries_, found->second);
    return entries_.back();
  }
  // After the time of a burst, the buckets of a caller are as full as new ones, unless it had a
  // debt.
  while (!entries_.empty() && now - entries_.front().all.at >= burst_) {
    Bucket& oldest = entries_.front().all;
    if (oldest.left >= 0) {
      forget_oldest();
      break;
    }
    refill(oldest, rate_, now);
    entries_.splice(entries_.end(), entries_, entries_.begin());
  }
  if (at_limit(Limit::limited_callers, entries_.size() >= kCallers)) forget_oldest();
  const auto added = entries_.insert(
      entries_.end(),
      Entry{std::string(caller), {burst_.count() * rate_, now}, {burst_.count() * writes_, now}});
  by_caller_.emplace(added->caller, added);
  return *added;
}

void RateLimit::set_rates(double rate, double writes) {
  MutexLock lock(mutex_);
  rate_ = rate;
  writes_ = writes;
}

Duration RateLimit::take(std::string_view caller, bool is_write) {
  if (rate_ <= 0) return {};
  MutexLock lock(mutex_);
  if (rate_ <= 0) return {};  // It has changed meanwhile.
  const TimePoint now = clock_.now();
  Entry& buckets = entry_of(caller, now);
  Duration wait = refill(buckets.all, rate_, now);
  if (is_write) wait = std::max(wait, refill(buckets.writes, writes_, now));
  if (wait.count() > 0) return wait;
  buckets.all.left -= 1;
  if (is_write) buckets.writes.left -= 1;
  return {};
}

void RateLimit::charge(std::string_view caller, double tokens) {
  if (rate_ <= 0) return;
  MutexLock lock(mutex_);
  if (rate_ <= 0) return;  // It has changed meanwhile.
  const TimePoint now = clock_.now();
  Bucket& bucket = entry_of(caller, now).all;
  refill(bucket, rate_, now);
  bucket.left -= tokens;
}

}  // namespace goakt
