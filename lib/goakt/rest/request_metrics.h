#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace goakt::observe {
class Exposition;
}

namespace goakt::rest {

// Counts HTTP requests and their durations by route and status. Thread-safe.
class RequestMetrics {
 public:
  void count(std::string_view route, int status, Duration took);
  // Writes PREFIX_requests_total and PREFIX_request_seconds. `api` is for their help texts.
  void write(observe::Exposition& out, const std::string& prefix, const std::string& api) const;

 private:
  // Upper bounds of the buckets, in seconds. The last bucket is unbounded.
  static constexpr std::array<double, 7> kBuckets{0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10};

  struct Series {
    std::uint64_t count = 0;
    double seconds = 0;                                    // sum
    std::array<std::uint64_t, kBuckets.size()> buckets{};  // cumulative
  };

  mutable Mutex mutex_;
  std::map<std::string, std::map<int, Series>, std::less<>> routes_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::rest
