#include "goakt/rest/request_metrics.h"

#include "goakt/base/text.h"
#include "goakt/observe/exposition.h"

#include <chrono>

namespace goakt::rest {

void RequestMetrics::count(std::string_view route, int status, Duration took) {
  const double seconds = std::chrono::duration<double>(took).count();
  MutexLock lock(mutex_);
  auto found = routes_.find(route);
  if (found == routes_.end()) found = routes_.try_emplace(std::string(route)).first;
  Series& series = found->second[status];
  ++series.count;
  series.seconds += seconds;
  for (std::size_t i = 0; i < kBuckets.size(); ++i)
    if (seconds <= kBuckets[i]) ++series.buckets[i];
}

void RequestMetrics::write(observe::Exposition& out, const std::string& prefix,
                           const std::string& api) const {
  MutexLock lock(mutex_);
  const auto routes = routes_;
  lock.unlock();
  out.family(prefix + "_requests_total", observe::Exposition::Type::counter,
             "Requests to " + api + ".");
  for (const auto& [route, statuses] : routes)
    for (const auto& [status, series] : statuses)
      out.sample({{"route", route}, {"code", std::to_string(status)}},
                 static_cast<double>(series.count));
  out.family(prefix + "_request_seconds", observe::Exposition::Type::histogram,
             "Duration of requests to " + api + ".");
  for (const auto& [route, statuses] : routes) {
    for (const auto& [status, series] : statuses) {
      const std::string code = std::to_string(status);
      const auto count = static_cast<double>(series.count);
      for (std::size_t i = 0; i < kBuckets.size(); ++i)
        out.sample({{"route", route}, {"code", code}, {"le", format_general(kBuckets[i])}},
                   static_cast<double>(series.buckets[i]), "_bucket");
      out.sample({{"route", route}, {"code", code}, {"le", "+Inf"}}, count, "_bucket");
      out.sample({{"route", route}, {"code", code}}, series.seconds, "_sum");
      out.sample({{"route", route}, {"code", code}}, count, "_count");
    }
  }
}

}  // namespace goakt::rest
