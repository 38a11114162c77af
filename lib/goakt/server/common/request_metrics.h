#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/metrics/exposition.h"
#include "goakt/base/mutex.h"

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace goakt::server {

// Counts HTTP requests and their durations by route and status. Thread-safe.
class RequestMetrics {
 public:
  void count(std::string_view route, int status, Duration took);
  // Writes PREFIX_requests_total and PREFIX_request_seconds. `api` is for their help texts.
  void write(metrics::Exposition& out, const std::string& prefix, const std::string& api) const;

 private:
  mutable Mutex mutex_;
  std::map<std::string, std::map<int, metrics::Buckets>, std::less<>> routes_
      GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::server
