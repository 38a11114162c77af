#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/server/admin/rest.h"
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

// Counts the requests of the admin API for /metrics, and limits concurrent streams and waiting
// requests. Thread-safe.
class AdminMetrics {
 public:
  AdminMetrics(std::size_t max_streams, std::size_t max_waits)
      : streams(Limit::admin_streams, max_streams), waits_(Limit::admin_waits, max_waits) {}

  RequestMetrics requests;
  Quota streams;  // Each open stream has one.
  // Refused requests that have no entry in the audit log, because there were too many.
  std::atomic<std::uint64_t> unaudited_refusals = 0;
  // Writes the metrics of the layers above the admin API. Set it before the first request.
  std::function<void(metrics::Exposition&)> write_others;

  // A permit to occupy a server thread for long. Released when the last copy is destroyed. Null if
  // the limit is reached.
  using Slot = Quota::Share;

  // For a request that waits for a reply of an actor.
  Slot begin_wait() { return waits_.take(); }

  // The certificates of the admin API; null without TLS. Set them before the first request.
  void set_tls(std::shared_ptr<const net::TlsContext> tls) { tls_ = std::move(tls); }

  const net::TlsContext* tls() const { return tls_.get(); }

 private:
  std::shared_ptr<const net::TlsContext> tls_;
  Quota waits_;
};

// The response to a request for which begin_wait() has no permit.
inline ProblemDetails too_many_waits() {
  return {Problem::rate_limited, "too many requests are waiting"};
}

}  // namespace goakt::admin
