#include "goakt/server/admin/findings/checks.h"

#include "goakt/server/admin/findings/inspection.h"

#include <utility>

namespace goakt::admin {

Findings run_checks(const operations::LocalNode& node, const operations::Health& health,
                    node::Remoting& remoting, const std::optional<PeriodicCheck>& periodic,
                    bool is_saturated, FailureHistory& failures) {
  MemberInspection inspection(node, health, remoting, periodic);
  inspect_readiness(inspection);
  inspect_cluster(inspection);
  if (is_saturated) inspect_saturation(inspection);
  inspect_outcomes(inspection, failures);
  inspect_workload(inspection);
  return std::move(inspection).finish();
}

Findings run_standalone_checks(const operations::LocalNode& node, const operations::Health& health,
                               FailureHistory& failures) {
  Inspection inspection(node, health);
  inspect_readiness(inspection);
  inspect_stored_actors(inspection);
  inspect_outcomes(inspection, failures);
  inspect_workload(inspection);
  return std::move(inspection).finish();
}

}  // namespace goakt::admin
