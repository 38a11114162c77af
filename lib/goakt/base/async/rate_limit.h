#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <map>
#include <string_view>

namespace goakt {

// A token-bucket rate limiter with a separate bucket for each caller. A request costs one token.
// Requests that write are also subject to a second, lower limit. Thread-safe.
class GOAKT_INTERNAL_API RateLimit {
 public:
  // `rate` and `writes` are tokens per second, which a caller can save up for the time `burst`. A
  // `rate` of 0 disables the limit.
  RateLimit(double rate, double writes, const Clock& clock,
            Duration burst = std::chrono::seconds(2))
      : rate_(rate), writes_(writes), burst_(burst), clock_(clock) {}

  // Changes both limits. It also shortens the bursts that callers have left.
  void set_rates(double rate, double writes);

  // Returns zero and counts the request if it is allowed, otherwise the time until it would be.
  Duration take(std::string_view caller, bool is_write);
  // Adds a cost that is known only after a request. take() refuses a caller who is in debt.
  void charge(std::string_view caller, double tokens);

 private:
  // One token bucket: the number of tokens that are left, and when that number was last updated.
  struct Bucket {
    double left = 0;
    TimePoint at{};  // of the last update
  };

  struct Entry {
    Bucket all;
    Bucket writes;
  };

  // Beyond this number the caller with the oldest request is forgotten. Memory must stay bounded,
  // because a client can use many addresses.
  static constexpr std::size_t kCallers = 65'536;

  // Returns the time until the bucket has a token.
  Duration refill(Bucket& bucket, double rate, TimePoint now) const;
  Entry& entry_of(std::string_view caller, TimePoint now) GOAKT_REQUIRES(mutex_);

  std::atomic<double> rate_;  // changes only under the mutex
  double writes_ GOAKT_GUARDED_BY(mutex_);
  const std::chrono::duration<double> burst_;
  const Clock& clock_;
  Mutex mutex_;
  LruCache<Entry, std::map> callers_ GOAKT_GUARDED_BY(mutex_){kCallers, Limit::limited_callers};
};

}  // namespace goakt
