#include "goakt/server/common/request_metrics.h"

#include "goakt/base/metrics/exposition.h"

#include <chrono>

namespace goakt::server {

void RequestMetrics::count(std::string_view route, int status, Duration took) {
  const double seconds = std::chrono::duration<double>(took).count();
  MutexLock lock(mutex_);
  auto found = routes_.find(route);
  if (found == routes_.end()) found = routes_.try_emplace(std::string(route)).first;
  auto& statuses = found->second;
  if (!statuses.contains(status)) statuses[status] = metrics::Buckets::of_requests();
  statuses[status].add(seconds);
}

void RequestMetrics::write(metrics::Exposition& out, const std::string& prefix,
                           const std::string& api) const {
  MutexLock lock(mutex_);
  const auto routes = routes_;
  lock.unlock();
  out.family(prefix + "_requests_total", metrics::Exposition::Type::counter,
             "Requests to " + api + ".");
  for (const auto& [route, statuses] : routes)
    for (const auto& [status, series] : statuses)
      out.sample({{"route", route}, {"code", std::to_string(status)}},
                 static_cast<double>(series.count));
  out.family(prefix + "_request_seconds", metrics::Exposition::Type::histogram,
             "Duration of requests to " + api + ".");
  for (const auto& [route, statuses] : routes)
    for (const auto& [status, series] : statuses)
      out.sample({{"route", route}, {"code", std::to_string(status)}}, series);
}

}  // namespace goakt::server
