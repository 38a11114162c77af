#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/server/admin/certificate_expiries.h"
#include "goakt/server/admin/findings/checks.h"
#include "goakt/server/admin/findings/failure_history.h"
#include "goakt/server/admin/findings/saturation.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>

namespace goakt::config {
class Reloader;
}

namespace goakt::metrics {
class Exposition;
}

namespace goakt::telemetry {
class EventLog;
}

namespace goakt::admin {

// Runs the health checks of this node, periodically and on request. When a finding appears or
// disappears, it publishes an event and writes a log line. Thread-safe.
class FindingMonitor {
 public:
  using Expiries = std::function<std::vector<CertificateExpiry>()>;

  // The arguments must outlive it. `remoting` is null unless the node is to join a cluster.
  FindingMonitor(const operations::LocalNode& node, const operations::Health& health,
                 node::Remoting* remoting, const config::Reloader& reloader, Expiries expiries,
                 telemetry::EventLog& events, Logger log);

  // Returns true if the node is not to join a cluster. It is then checked only on request, so its
  // findings become neither events nor metrics, which nothing would clear.
  bool is_standalone() const { return remoting_ == nullptr; }

  // Runs the checks now: see run_checks(). Finds nothing unless the node is running.
  Findings check() { return run(std::nullopt); }

  // Adds the number of findings of each kind at the last check.
  void add_metrics(metrics::Exposition& out) const;

 private:
  // The number of times that this node has refused work because one particular limit was reached,
  // and the time at which a health check last saw that number rise. The limit is reported as a
  // finding only if that time is recent.
  struct Refusals {
    std::uint64_t count = 0;
    TimePoint noticed_at{};
  };

  Findings run(const std::optional<PeriodicCheck>& periodic);
  PeriodicCheck next_periodic_check();
  bool has_stayed_saturated();
  void announce(const Finding& finding, bool is_raised);
  // Adds the findings about the settings and certificates that this node has loaded.
  Findings with_configuration(Findings found) const;
  // Adds a finding for each limit at which this process has refused work recently.
  void add_refusals(Findings& found) GOAKT_REQUIRES(mutex_);

  const operations::LocalNode& node_;
  const operations::Health& health_;
  node::Remoting* const remoting_;
  const config::Reloader& reloader_;
  const Expiries expiries_;
  telemetry::EventLog& events_;
  const Logger log_;
  FailureHistory failures_;
  mutable Mutex mutex_;
  Findings findings_ GOAKT_GUARDED_BY(mutex_);
  Saturation saturation_ GOAKT_GUARDED_BY(mutex_);
  // When the check of `findings_` began.
  TimePoint checked_at_ GOAKT_GUARDED_BY(mutex_){};
  std::size_t periodic_checks_ GOAKT_GUARDED_BY(mutex_) = 0;
  // By the name of the limit.
  std::map<std::string_view, Refusals> refusals_ GOAKT_GUARDED_BY(mutex_);
  std::optional<TaskThread> thread_;
};

}  // namespace goakt::admin
