#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/node/operations/operations.h"

#include <string>
#include <vector>

namespace goakt::operations {

class LocalNode;

// A preview of a promotion, in which this node's datacenter takes over the database from a
// datacenter that has failed. It describes what the promotion would change.
struct PromotionPlan {
  // The datacenter that loses the store. It is empty if the store belongs to this one already.
  std::string former_owner = {};
  // This datacenter is drained, and is activated.
  bool activates = false;
  // What can have been lost with the former primary, and what the operator must make sure of.
  std::vector<std::string> warnings = {};
};

// Both require that datacenters are enabled, but not that the control plane responds. They block.
// Errors: those of node::DatacenterRole::check_promotion().
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<PromotionPlan> plan_promotion(const LocalNode& node);
// The work of the operation dc.promote. Errors: those of node::DatacenterRole::promote().
[[nodiscard]] GOAKT_INTERNAL_API Status promote_datacenter(Operation& operation,
                                                           const LocalNode& node,
                                                           PromotionPlan plan);

}  // namespace goakt::operations
