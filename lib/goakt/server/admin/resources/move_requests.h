#pragma once

#include "goakt/cluster/placement/plan.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/operations.h"
#include "goakt/server/admin/rest.h"

#include <functional>
#include <string>
#include <string_view>

namespace goakt::operations {
class LocalNode;
}

// What the routes have in common that take nodes out of service and move actors.

namespace goakt::admin {

// Returns the function of a route that calls `prepare` with the members of the body, which may be
// absent, if the cluster has an actor registry.
Preparer with_maintenance(
    const operations::LocalNode& node,
    std::function<Prepared(const Request&, Fields&, operations::Maintenance&)> prepare);

// Returns the id of the present member that "self", "leader", an id or its beginning means.
tl::expected<cluster::MemberId, ProblemDetails> present_member_id(
    std::string_view text, const operations::LocalNode& node);

// Reads `acceptLosses` and `requireLossless`.
cluster::AcceptedLosses read_accepted_losses(Fields& fields);

// Refuses a plan that has other losses, and names them.
OrProblem<void> refuse_losses(const cluster::Plan& plan, cluster::AcceptedLosses accepted);

// Describes the plan in the summary and the detail of the change. Requires a registry.
void describe_plan(const cluster::Plan& plan, const operations::LocalNode& node,
                   PlannedChange& change);

// For a dry run: sets the `changes` between the rules, and the `plan` of a rebalance under the new
// ones. Requires a registry. Blocks.
void describe_rule_change(const cluster::PlacementRules& before, cluster::PlacementRules after,
                          const operations::LocalNode& node, PlannedChange& change);

// The response to a request that starts an operation.
HandlerResult operation_response(const OrProblem<operations::OperationPtr>& started);

}  // namespace goakt::admin
