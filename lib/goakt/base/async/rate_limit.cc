#include "goakt/base/async/rate_limit.h"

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

RateLimit::Entry& RateLimit::entry_of(std::string_view caller, TimePoint now) {
  if (Entry* const known = callers_.find(caller)) return *known;
  // After the time of a burst, the buckets of a caller are as full as new ones, unless it had a
  // debt.
  while (auto* const oldest = callers_.oldest()) {
    Bucket& bucket = oldest->value.all;
    if (now - bucket.at < burst_) break;
    if (bucket.left >= 0) {
      callers_.erase(oldest->key);
      break;
    }
    refill(bucket, rate_, now);
    callers_.find(oldest->key);  // The order must remain that of the last updates.
  }
  return callers_.insert(caller, {{burst_.count() * rate_, now}, {burst_.count() * writes_, now}});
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
