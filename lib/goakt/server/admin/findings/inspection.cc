#include "goakt/server/admin/findings/inspection.h"

#include "goakt/base/errors.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/operations/local_node.h"

#include <chrono>

namespace goakt::admin {

MemberInspection::MemberInspection(const operations::LocalNode& inspected,
                                   const operations::Health& its_health,
                                   node::Remoting& its_remoting,
                                   std::optional<PeriodicCheck> its_period)
    : Inspection(inspected, its_health),
      remoting(its_remoting),
      view(node.view()),
      members(node.cluster()->roster.members()),
      periodic(std::move(its_period)) {}

Finding& Inspection::add(Finding finding) {
  finding.detail = errors::in_one_line(finding.detail);
  return findings_.emplace_back(std::move(finding));
}

Finding& Inspection::add(FindingKind kind, std::string subject, std::string detail) {
  return add({kind, std::move(subject), std::move(detail)});
}

Findings Inspection::finish() && {
  // The additional time lets a probe report its own timeout, which says more.
  const auto deadline = std::chrono::steady_clock::now() + cluster::kProbeTimeout * 7 / 6;
  for (auto& [finding, outcome] : probes_) {
    const Status status = outcome->wait(deadline - std::chrono::steady_clock::now());
    if (status || status.error().is(ErrorCode::system_shutting_down)) continue;
    finding.detail += ": " + status.error().message();
    add(std::move(finding));
  }
  return std::move(findings_);
}

}  // namespace goakt::admin
