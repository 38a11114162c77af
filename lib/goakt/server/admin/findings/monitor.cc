#include "goakt/server/admin/findings/monitor.h"

#include "goakt/actor/inspection/work.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/limits.h"
#include "goakt/base/metrics/exposition.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/reload.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/findings/checks.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/unsafe_settings.h"
#include "goakt/server/common/caller_quota.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::admin {

namespace {

// The alert GoaktCertificateExpiring has the same threshold.
constexpr std::chrono::days kCertificateNotice{14};

// Returns the findings that `others` does not have, one for each kind and subject.
Findings findings_without(const Findings& findings, const Findings& others) {
  std::set<std::pair<FindingKind, std::string_view>> seen;
  for (const Finding& other : others) seen.emplace(other.kind, other.subject);
  Findings rest;
  for (const Finding& finding : findings)
    if (seen.emplace(finding.kind, finding.subject).second) rest.push_back(finding);
  return rest;
}

Findings with_exhausted_quotas(Findings found) {
  for (const LimitInfo& info : all_limits()) {
    if (!server::CallerQuota::is_exhausted(info.limit)) continue;
    const std::string name(info.name);
    found.push_back({FindingKind::limit, name, "the quota " + name + " is exhausted"});
  }
  return found;
}

}  // namespace

FindingMonitor::FindingMonitor(const operations::LocalNode& node, const operations::Health& health,
                               node::Remoting* remoting, const config::Reloader& reloader,
                               Expiries expiries, telemetry::EventLog& events, Logger log)
    : node_(node),
      health_(health),
      remoting_(remoting),
      reloader_(reloader),
      expiries_(std::move(expiries)),
      events_(events),
      log_(std::move(log)) {
  if (is_standalone()) return;
  thread_.emplace("goakt-checks");
  post_repeatedly(thread_->executor(), cluster::kCheckInterval,
                  [this] { run(next_periodic_check()); });
}

PeriodicCheck FindingMonitor::next_periodic_check() {
  MutexLock lock(mutex_);
  return {periodic_checks_++, findings_};
}

bool FindingMonitor::has_stayed_saturated() {
  const NodeWork work = measure_work(node_.system());
  MutexLock lock(mutex_);
  return saturation_.observe(work, SystemClock::instance().now());
}

void FindingMonitor::announce(const Finding& finding, bool is_raised) {
  const std::string_view check = finding.info().name;
  log_.log(is_raised ? LogLevel::warn : LogLevel::info,
           is_raised ? "finding raised" : "finding cleared",
           {{"check", check},
            {"severity", severity_word(finding.info().severity)},
            {"detail", with_visible_error(finding.detail, finding.error, server::Role::operate)}});
  events_.add({0, SystemClock::instance().wall(), is_raised ? "finding.raised" : "finding.cleared",
               finding.subject, std::string(check) + ": " + finding.detail, finding.error,
               finding.to_json(server::Role::viewer).dump()});
}

Findings FindingMonitor::run(const std::optional<PeriodicCheck>& periodic) {
  if (!health_.has_started() || !node_.system().is_running()) return {};
  if (is_standalone())
    return with_configuration(
        with_exhausted_quotas(run_standalone_checks(node_, health_, failures_)));
  if (node_.cluster() == nullptr) return {};
  const TimePoint begin = SystemClock::instance().now();
  Findings found = with_configuration(with_exhausted_quotas(
      run_checks(node_, health_, *remoting_, periodic, has_stayed_saturated(), failures_)));
  // The node may have closed its own connections meanwhile.
  if (!node_.system().is_running()) return {};
  MutexLock lock(mutex_);
  add_refusals(found);
  // A check whose probes have timed out can end after a later one.
  if (begin < checked_at_) return found;
  for (const Finding& one : findings_without(findings_, found)) announce(one, false);
  for (const Finding& one : findings_without(found, findings_)) announce(one, true);
  checked_at_ = begin;
  findings_ = found;
  return found;
}

Findings FindingMonitor::with_configuration(Findings found) const {
  for (const auto& [key, reason] : find_unsafe_settings(reloader_.settings())) {
    found.push_back(
        {FindingKind::security, key.name(), "the setting " + key.name() + " is unsafe"});
    found.back().with_error(reason);  // Viewers may not read the configuration.
  }
  // A distant expiry would overflow the unit of WallTime.
  const auto now = std::chrono::floor<std::chrono::seconds>(SystemClock::instance().wall());
  std::string expiring;
  for (const auto& [use, time] : expiries_())
    if (time < now + kCertificateNotice)
      expiring += (expiring.empty() ? "the " : ", the ") + std::string(use) +
                  (time < now ? " certificate expired on " : " certificate expires on ") +
                  format_timestamp(time).substr(0, 10);
  if (expiring.empty()) return found;
  const std::string name = node_.name();
  found.push_back({FindingKind::certificate, name, name + ": " + expiring});
  found.back().links_to("member", name);
  return found;
}

void FindingMonitor::add_refusals(Findings& found) {
  const TimePoint now = SystemClock::instance().now();
  for (const LimitInfo& info : all_limits()) {
    const std::uint64_t count = times_reached(info.limit);
    if (info.effect != "refused" || count == 0) continue;
    Refusals& seen = refusals_[info.name];
    if (count != seen.count) seen = {count, now};
    if (now - seen.noticed_at >= cluster::kCheckInterval) continue;
    if (server::CallerQuota::is_exhausted(info.limit)) continue;  // It has a finding already.
    const std::string name(info.name);
    found.push_back({FindingKind::limit, name, "work was refused at the limit " + name});
  }
}

void FindingMonitor::add_metrics(metrics::Exposition& out) const {
  out.family("goakt_findings", metrics::Exposition::Type::gauge,
             "Findings of this node at its last check; goaktctl cluster check describes them.");
  MutexLock lock(mutex_);
  for (const FindingInfo& kind : std::span(kFindingInfos).first(kPeriodicKinds)) {
    const auto is_of_kind = [&](const Finding& one) { return one.info().name == kind.name; };
    out.sample({{"check", kind.name}, {"severity", severity_word(kind.severity)}},
               static_cast<double>(std::ranges::count_if(findings_, is_of_kind)));
  }
}

}  // namespace goakt::admin
