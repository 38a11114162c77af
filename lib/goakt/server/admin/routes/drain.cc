#include "goakt/base/formats/counted.h"
#include "goakt/node/operations/ending_schedules.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <utility>

// Routes that take nodes out of service.

namespace goakt::admin {

namespace {

constexpr std::size_t kMaxReasonBytes = 500;
constexpr std::chrono::milliseconds kMaxDrainTime = std::chrono::hours(24);

operations::Cause read_cause(const Request& request, Fields& fields) {
  const std::string reason = fields.text("reason").value_or("");
  if (reason.size() > kMaxReasonBytes)
    fields.add_error("reason", "must have at most " + std::to_string(kMaxReasonBytes) + " bytes");
  return {request.caller, reason, request.request_id};
}

template <bool kCordons>
Prepared change_cordon(const OwnNode& own, const Request& request, Fields& fields,
                       operations::Maintenance& maintenance) {
  const operations::Cause cause = read_cause(request, fields);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  if (const auto idle = maintenance.drainer().check_idle(); !idle) return problem(idle.error());
  const std::string verb = kCordons ? "cordon" : "uncordon";
  return PlannedChange{"node." + verb, own.node.name(), "would " + verb + " " + own.node.name(),
                       [own, &cordons = maintenance.cordons(), cause]() -> HandlerResult {
                         const auto done =
                             kCordons ? cordons.cordon(cause) : cordons.uncordon(cause);
                         if (!done) return problem(done.error());
                         return own_node_response(own);
                       }};
}

Prepared end_drain(const OwnNode& own, const Request& request, Fields& fields,
                   operations::Maintenance& maintenance) {
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const operations::Cause cause{request.caller, {}, request.request_id};
  return PlannedChange{"node.undrain", own.node.name(), "would end the drain of " + own.node.name(),
                       [own, &cordons = maintenance.cordons(), cause]() -> HandlerResult {
                         if (const auto done = cordons.undrain(cause); !done)
                           return problem(done.error());
                         return own_node_response(own);
                       }};
}

Prepared prepare_drain(const char* action, operations::DrainRequest drain,
                       const std::vector<std::string>& targets, Fields& fields,
                       const operations::LocalNode& node, operations::Drainer& drainer) {
  drain.limits.accepted = read_accepted_losses(fields);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  for (const std::string& target : targets) {
    const auto id = present_member_id(target, node);
    if (!id) return problem(id.error());
    if (*id == node.id())
      return problem(Problem::invalid_argument, "a node cannot be the target of its own drain");
    drain.to.push_back(*id);
  }
  const auto plan = drainer.plan(drain);
  if (!plan) return problem(plan.error());
  if (const auto kept = refuse_losses(*plan, drain.limits.accepted); !kept)
    return problem(kept.error());
  PlannedChange change{action, node.name(), {}, [&drainer, drain] {
                         return operation_response(drainer.start(drain));
                       }};
  describe_plan(*plan, node, change);
  if (const auto ending =
          operations::describe_ending_schedules(node.system(), *change.detail, /*is_plan=*/true))
    change.summary += "; " + counted(ending, "schedule") + " would end with the node";
  if (drain.leaves && (drain.is_forced || plan->blocked.empty()))
    change.summary += "; then " + node.name() + " would stop";
  return change;
}

Prepared drain_node(const OwnNode& own, const Request& request, Fields& fields,
                    operations::Maintenance& maintenance) {
  operations::DrainRequest drain{.cause = read_cause(request, fields)};
  if (const auto time = fields.integer("deadlineMs", 1, kMaxDrainTime.count()))
    drain.limits.deadline = std::chrono::milliseconds(*time);
  if (const auto time = fields.integer("actorGraceMs", 1, remote::MoveRequest::kMaxGrace.count()))
    drain.limits.grace = std::chrono::milliseconds(*time);
  if (const auto count = fields.integer("concurrency", 1, remote::MoveRequest::kMaxNames))
    drain.limits.concurrency = static_cast<std::size_t>(*count);
  const auto targets = fields.texts("to").value_or(std::vector<std::string>());
  drain.leaves = fields.flag("leave").value_or(false);
  if (drain.leaves && request.role < Role::admin)
    return problem(Problem::forbidden, "a drain with leave needs the role admin");
  drain.is_forced = fields.flag("force").value_or(false);
  if (!fields.flag("keepCordoned").value_or(true))
    drain.after = operations::AfterDrain::drained_or_active;
  return prepare_drain("node.drain", std::move(drain), targets, fields, own.node,
                       maintenance.drainer());
}

Prepared leave_cluster(const OwnNode& own, const Request& request, Fields& fields,
                       operations::Maintenance& maintenance) {
  return prepare_drain("node.leave",
                       {.cause = read_cause(request, fields),
                        .moves_actors = fields.flag("drain").value_or(true),
                        .leaves = true},
                       {}, fields, own.node, maintenance.drainer());
}

// The youngest member is first and the leader last, so that leadership and singletons move once.
HandlerResult upgrade_order(const operations::LocalNode& node, const Request& request,
                            const operations::Cluster&) {
  const std::string_view wanted = request.query_value("appVersion");
  const cluster::ClusterView view = node.view();
  const std::vector<cluster::Member>& members = view.members();
  Json items = Json::array();
  for (auto member = members.rbegin(); member != members.rend(); ++member) {
    Json item = member_json(*member, node);
    if (member->is_present() && (wanted.empty() || item.text("appVersion") != wanted))
      items.push_back(std::move(item));
  }
  return json_response(list_json(std::move(items)));
}

}  // namespace

void add_drain_routes(Router& router, const OwnNode& own) {
  const auto with = [&own](auto prepare) {
    return with_maintenance(own.node, std::bind_front(prepare, own));
  };
  router.change("POST", "/v1/nodes/{node}/cordon", Role::operate, with(change_cordon<true>))
      .about(Target::node());
  router.change("POST", "/v1/nodes/{node}/uncordon", Role::operate, with(change_cordon<false>))
      .about(Target::node());
  router.change("POST", "/v1/nodes/{node}/drain", Role::operate, with(drain_node))
      .about(Target::node());
  router.change("DELETE", "/v1/nodes/{node}/drain", Role::operate, with(end_drain))
      .about(Target::node());
  router.change("POST", "/v1/nodes/{node}/leave", Role::admin, with(leave_cluster))
      .about(Target::node());
  router.add(
      "GET", "/v1/cluster/upgrade-order", Role::viewer,
      with_part(own.node, need_cluster, std::bind_front(upgrade_order, std::cref(own.node))));
}

}  // namespace goakt::admin
