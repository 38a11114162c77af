#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/node/operations/datacenter_evacuation.h"
#include "goakt/node/operations/datacenter_promotion.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/routes/datacenters.h"
#include "goakt/server/admin/routes/routes.h"

#include <functional>
#include <string>
#include <utility>

// Routes that transfer the work of one datacenter to another. They run on a member of {id}.

namespace goakt::admin {

namespace {

// Lets `change` start an operation, unless one of its type is running on this node.
Prepared as_transfer(PlannedChange change, const Request& request, operations::Operations& table,
                     operations::Operations::Work work) {
  for (const operations::OperationPtr& other : table.all())
    if (!other->has_finished() && other->status().type == change.action)
      return problem(
          ProblemDetails(Problem::wrong_state, "the operation " + other->id() + " is still running")
              .with_hint("goaktctl --dc " + hint_word("dc", change.target) + " op get --wait " +
                         other->id()));
  const operations::OperationRequest spec{change.action, change.target, request.caller,
                                          request.request_id};
  change.run = [&table, spec, work = std::move(work)]() -> HandlerResult {
    const auto operation = table.start(spec, work);
    if (!operation) return problem(operation.error());
    return accepted_response(**operation);
  };
  return change;
}

// Returns the body of a request that has reached the right datacenter.
OrProblem<Json> transfer_body(const Request& request, const datacenter::Datacenters& datacenters) {
  if (!datacenters.is_self(request.param("id")))
    return problem(Problem::invalid_argument,
                   "this node is not a member of " + std::string(request.param("id")));
  auto body = Json::parse(request.body.empty() ? "{}" : request.body);
  if (!body) return problem(body.error());
  return *std::move(body);
}

Prepared prepare_evacuation(const operations::LocalNode& node, operations::Operations& table,
                            const Request& request, datacenter::Datacenters& datacenters) {
  if (const auto registry = need_registry(node); !registry) return problem(registry.error());
  const auto body = transfer_body(request, datacenters);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const std::string to = fields.text("to").value_or("");
  if (to.empty()) fields.add_error("to", "must name a datacenter");
  const std::string reason = read_drain_reason(fields);
  const bool accepts_losses = fields.flag("acceptLosses").value_or(false);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  auto plan = operations::plan_datacenter_evacuation(node, to);
  if (!plan) return problem(plan.error());
  if (accepts_losses) plan->accepted = cluster::AcceptedLosses::all;
  if (const auto kept = refuse_losses(plan->actors, plan->accepted); !kept)
    return problem(kept.error());

  PlannedChange change{"dc.evacuate", datacenters.self().id(), {}, {}};
  describe_plan(plan->actors, node, change);
  const std::string& successor = plan->successor.datacenter.name;
  change.summary = "would evacuate " + datacenters.self().name + " to " + successor +
                   (plan->hands_over ? "; would hand over the store " + plan->store : "") +
                   "; would deactivate " + counted(plan->grains, "grain") + "; " + change.summary;
  change.detail->set("successor", successor).set("grains", plan->grains);
  change.detail->set("warnings", plan->warnings);
  if (plan->hands_over) change.detail->set("store", plan->store);
  return as_transfer(std::move(change), request, table,
                     [&node, plan = *plan, reason](operations::Operation& operation) {
                       return operations::evacuate_datacenter(operation, node, plan, reason);
                     });
}

Prepared prepare_promotion(const operations::LocalNode& node, operations::Operations& table,
                           const Request& request, datacenter::Datacenters& datacenters) {
  const auto body = transfer_body(request, datacenters);
  if (!body) return problem(body.error());
  if (auto errors = Fields(*body).finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto plan = operations::plan_promotion(node);
  if (!plan) return problem(plan.error());

  const std::string& name = datacenters.self().name;
  PlannedChange change{"dc.promote", datacenters.self().id(), {}, {}};
  change.summary = plan->former_owner.empty()
                       ? "would let " + name + " serve the store, which belongs to it"
                       : "would let " + name + " take the store from " + plan->former_owner;
  if (plan->activates) change.summary += "; would activate " + name;
  change.detail.emplace().set("warnings", plan->warnings);
  if (!plan->former_owner.empty()) change.detail->set("formerOwner", plan->former_owner);
  return as_transfer(std::move(change), request, table,
                     [&node, plan = *plan](operations::Operation& operation) {
                       return operations::promote_datacenter(operation, node, plan);
                     });
}

}  // namespace

void add_datacenter_transfer_routes(Router& router, const operations::LocalNode& node,
                                    operations::Operations& operations) {
  const auto with = [&](auto prepare) {
    return with_part(node, need_datacenters,
                     std::bind_front(prepare, std::cref(node), std::ref(operations)));
  };
  router.change("POST", "/v1/dcs/{id}/evacuate", Role::admin, with(prepare_evacuation))
      .about(Target::datacenter());
  router.change("POST", "/v1/dcs/{id}/promote", Role::admin, with(prepare_promotion))
      .about(Target::datacenter());
}

}  // namespace goakt::admin
