#pragma once

#include "goakt/server/admin/rest.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/request_metrics.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace goakt::net {
class TlsContext;
}

namespace goakt::admin {

// The request metrics of the admin API, which the route /metrics reports. This class also holds the
// quota that limits how many streaming responses may be open at once. Thread-safe.
class AdminMetrics {
 public:
  explicit AdminMetrics(std::size_t max_streams) : streams(Limit::admin_streams, max_streams) {}

  RequestMetrics requests;
  CallerQuota streams;  // Each open stream has one.
  // Refused requests that have no entry in the audit log, because there were too many.
  std::atomic<std::uint64_t> unaudited_refusals = 0;
  // Writes the metrics of the layers above the admin API. Set it before the first request.
  std::function<void(metrics::Exposition&)> write_others;

  // The certificates of the admin API; null without TLS. Set them before the first request.
  void set_tls(std::shared_ptr<const net::TlsContext> tls) { tls_ = std::move(tls); }

  const net::TlsContext* tls() const { return tls_.get(); }

 private:
  std::shared_ptr<const net::TlsContext> tls_;
};

}  // namespace goakt::admin
