#include "goakt/base/async/block_on.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/text.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <utility>

// Routes that move running actors. Any goaktd handles them, whichever members run the actors.

namespace goakt::admin {

namespace {

// A request to move chosen actors of one member.
struct ChosenMove {
  operations::OperationRequest operation;
  std::optional<std::string> to;
  bool allows_stop_start = false;
  operations::MoveLimits limits = {};
  std::vector<cluster::PlacedActor> actors = {};
};

ChosenMove read_move(const char* type, const Request& request, Fields& fields) {
  ChosenMove move{{type, {}, request.caller, request.request_id},
                  fields.text("to"),
                  fields.flag("allowStopStart").value_or(false)};
  if (const auto time = fields.integer("graceMs", 1, remote::MoveRequest::kMaxGrace.count()))
    move.limits.grace = std::chrono::milliseconds(*time);
  return move;
}

Prepared prepare_move(ChosenMove move, const std::string& from, const operations::LocalNode& node,
                      operations::Maintenance& maintenance) {
  const auto source = find_member(node, from);
  if (source && source->node && !source->node->goaktd && !move.allows_stop_start)
    return problem(
        ProblemDetails(Problem::peer_unsupported,
                       node.name_of(from) + " runs GoAkt (Go), which cannot move running actors")
            .with_hint("--allow-stop-start moves them without state and waiting messages"));
  cluster::EvacuationOptions options;
  if (move.to) {
    const auto id = present_member_id(*move.to, node);
    if (!id) return problem(id.error());
    if (*id == from)
      return problem(Problem::wrong_state,
                     node.name_of(from) + " is both the source and the target");
    options.to = {*id};
  }

  const operations::Evacuation evacuation{std::move(move.actors), options};
  const cluster::MovePlan plan = *coro::block_on([&] {
    return operations::plan_moves(maintenance.placement(), maintenance.rules(), evacuation);
  });
  for (const auto* obstacles : {&plan.blocked, &plan.staying}) {
    if (!plan.moves.empty() || obstacles->empty()) continue;
    const cluster::PlannedMove& first = obstacles->front();
    return problem(first.problem, first.name + " cannot move: " + first.reason);
  }

  const auto start = [&maintenance, description = move.operation, evacuation,
                      limits = move.limits] {
    return operation_response(maintenance.start_moves(description, evacuation, limits));
  };
  PlannedChange change{move.operation.type, move.operation.target, {}, start};
  describe_plan(plan, node, change);
  return change;
}

Prepared move_actor(const operations::LocalNode& node, const Request& request, Fields& fields,
                    operations::Maintenance& maintenance) {
  ChosenMove move = read_move("actor.move", request, fields);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto [bare, place] = datacenter::split_name(request.param("name"));
  const bool is_in_this_datacenter =
      node.datacenters() != nullptr && node.datacenters()->is_self(place);
  const std::string name(is_in_this_datacenter ? bare : request.param("name"));
  if (name.find('/') != std::string::npos)
    return problem(Problem::invalid_argument,
                   "only top-level actors can move, by their names, not " + name);
  if (const auto rules = maintenance.rules().read(); !rules) return problem(rules.error());
  const auto found = coro::block_on([&] { return maintenance.placement().find_actors(name); });
  if (!found) return problem(found.error());
  if (found->empty()) return problem(errors::actor_not_found(name));
  move.operation.target = name;
  move.actors = *found;
  return prepare_move(std::move(move), found->front().node, node, maintenance);
}

Prepared move_from_node(const operations::LocalNode& node, const Request& request, Fields& fields,
                        operations::Maintenance& maintenance) {
  ChosenMove move = read_move("placement.move", request, fields);
  const auto from = present_member_id(fields.required_text("from"), node);
  const auto kind = fields.text("kind");
  const auto limit = fields.integer("limit", 1, INT64_MAX);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  if (!from) return problem(from.error());
  const auto rules = maintenance.rules().read();
  if (!rules) return problem(rules.error());
  auto all = coro::block_on([&] { return maintenance.placement().find_actors(); });
  if (!all) return problem(all.error());
  for (cluster::PlacedActor& actor : *all) {
    if (std::ssize(move.actors) == limit) break;
    const bool is_movable =
        actor.is_relocatable && !actor.is_singleton && rules->pin_of(actor.name) != *from;
    if (actor.node == *from && is_movable && (!kind || names::is_same_type(actor.kind, *kind)))
      move.actors.push_back(std::move(actor));
  }
  move.operation.target = node.name_of(*from);
  return prepare_move(std::move(move), *from, node, maintenance);
}

// Reads "10%".
std::optional<std::uint32_t> read_tolerance(Fields& fields) {
  auto text = fields.text("tolerance");
  if (!text) return std::nullopt;
  if (text->ends_with('%')) text->pop_back();
  if (!text->empty() && text->size() <= 3 && std::ranges::all_of(*text, is_digit))
    return static_cast<std::uint32_t>(std::stoul(*text));
  fields.add_error("tolerance", "must be a whole percentage from 0% to 999%");
  return std::nullopt;
}

Prepared rebalance(const operations::LocalNode& node, const Request& request, Fields& fields,
                   operations::Maintenance& maintenance) {
  cluster::RebalanceOptions options{.kind = fields.text("kind").value_or("")};
  options.tolerance = read_tolerance(fields).value_or(options.tolerance);
  if (const auto count = fields.integer("maxMoves", 1, INT64_MAX))
    options.max_moves = static_cast<std::uint64_t>(*count);
  if (const auto count = fields.integer("concurrency", 1, remote::MoveRequest::kMaxNames))
    options.concurrency = static_cast<std::uint32_t>(*count);
  if (const auto time = fields.integer("minAgeMs", 0, UINT32_MAX))
    options.min_age_ms = static_cast<std::uint32_t>(*time);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  operations::Rebalancer& rebalancer = maintenance.rebalancer();
  PlannedChange change{
      "placement.rebalance", "cluster", {}, [&rebalancer, &request, options] {
        return operation_response(rebalancer.start(options, request.caller, request.request_id));
      }};
  if (request.dry_run) {
    const auto plan = coro::block_on([&] { return rebalancer.plan(options); });
    if (!plan) return problem(plan.error());
    const auto grains =
        coro::block_on([&] { return rebalancer.plan_grains(options, plan->moves.size()); });
    describe_plan(*plan, node, change, *grains);
  }
  return change;
}

}  // namespace

void add_move_routes(Router& router, const operations::LocalNode& node) {
  const auto with = [&](auto prepare) {
    return with_maintenance(node, std::bind_front(prepare, std::cref(node)));
  };
  router.change("POST", "/v1/actors/{name}/move", Role::operate, with(move_actor));
  router.change("POST", "/v1/placement/move", Role::operate, with(move_from_node));
  router.change("POST", "/v1/placement/rebalance", Role::operate, with(rebalance));
}

}  // namespace goakt::admin
