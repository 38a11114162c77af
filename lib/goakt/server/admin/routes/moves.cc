#include "goakt/base/async/block_on.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <utility>

// Routes that move running actors and grains. Any goaktd handles them, whichever members run those.

namespace goakt::admin {

namespace {

// A request to move chosen actors of one member.
struct ChosenMove {
  operations::OperationRequest operation;
  std::optional<std::string> to;
  bool allows_stop_start = false;
  cluster::MoveLimits limits = {};
  std::vector<cluster::PlacedActor> actors = {};
};

ChosenMove read_move(const char* type, const Request& request, Fields& fields) {
  ChosenMove move{{type, {}, request.caller, request.request_id},
                  fields.text("to"),
                  fields.flag("allowStopStart").value_or(false)};
  if (const auto time = fields.integer("graceMs", 1, remote::MoveRequest::kMaxGrace.count()))
    move.limits.grace = std::chrono::milliseconds(*time);
  move.limits.accepted = read_accepted_losses(fields);
  return move;
}

Prepared prepare_move(ChosenMove move, const cluster::MemberId& from,
                      const operations::LocalNode& node, operations::Maintenance& maintenance) {
  const cluster::ClusterView view = node.view();
  const cluster::Member* const source = view.find(from);
  const bool is_go = source != nullptr && source->has_metadata() && !source->abilities.moves_actors;
  // This flag names the losses of such a move, so it is the consent to them.
  if (is_go && move.allows_stop_start && move.limits.accepted == cluster::AcceptedLosses::minor)
    move.limits.accepted = cluster::AcceptedLosses::all;
  if (is_go && !move.allows_stop_start &&
      std::ranges::none_of(move.actors, &cluster::PlacedActor::is_grain))
    return problem(
        ProblemDetails(Problem::peer_unsupported,
                       node.name_of(from) + " runs GoAkt (Go), which cannot move running actors")
            .with_hint("--allow-stop-start moves them without state and waiting messages"));
  cluster::Vacate wish{.member = from};
  if (move.to) {
    const auto id = present_member_id(*move.to, node);
    if (!id) return problem(id.error());
    if (*id == from)
      return problem(Problem::wrong_state,
                     node.name_of(from) + " is both the source and the target");
    wish = {.member = from, .to = {*id}, .may_break_rules = true};
  }

  const cluster::PlacementService& placement = maintenance.placement();
  const auto take_inventory =
      [&placement, actors = std::move(move.actors)](const cluster::MoveProgress& progress) {
        return placement.take_inventory(progress.remaining(actors));
      };
  const cluster::MoveJob job{{std::move(wish)}, take_inventory, move.limits};
  const cluster::Plan plan = *coro::block_on([&] { return cluster::make_plan(placement, job); });
  for (const auto* obstacles : {&plan.blocked, &plan.staying}) {
    if (!plan.moves.empty() || obstacles->empty()) continue;
    const cluster::PlannedMove& first = obstacles->front();
    return problem(first.problem, first.name + " cannot move: " + first.reason);
  }
  if (const auto kept = refuse_losses(plan, move.limits.accepted); !kept)
    return problem(kept.error());

  const auto start = [&maintenance, description = move.operation, job] {
    return operation_response(maintenance.start_moves(description, job));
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

Prepared move_grain(const operations::LocalNode& node, const Request& request, Fields& fields,
                    operations::Maintenance& maintenance) {
  ChosenMove move = read_move("grain.move", request, fields);
  if (move.allows_stop_start)
    fields.add_error("allowStopStart", "does not apply to a grain, which is always activated anew");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const GrainId id(request.param("kind"), request.param("name"));
  if (const Status valid = id.validate(); !valid) return problem(valid.error());
  if (const auto rules = maintenance.rules().read(); !rules) return problem(rules.error());
  const auto found = coro::block_on([&] { return maintenance.placement().find_actors(id.text()); });
  if (!found) return problem(found.error());
  if (found->empty())
    return problem(Problem::not_found, "the grain " + id.to_string() + " is not active",
                   "to choose its next node: goaktctl placement pin " +
                       name_word("grain", id.to_string()) + " NODE");
  move.operation.target = id.text();
  move.actors = *found;
  return prepare_move(std::move(move), found->front().node, node, maintenance);
}

// A misspelt kind must not look like a kind that has nothing to move.
OrProblem<void> check_kind_exists(const std::string& kind, const operations::LocalNode& node,
                                  const cluster::PlacementService& placement) {
  if (kind.empty() || node.kinds().find(kind) != nullptr) return {};
  const auto hosts = coro::block_on([&] { return placement.query_members(); });
  if (!hosts) return problem(hosts.error());
  if (std::ranges::any_of(*hosts, [&](const auto& host) { return host.can_run(kind, {}); }))
    return {};
  return problem(Problem::kind_not_registered, "no member has the kind " + kind, "goaktctl kinds");
}

// Adds the active grains of the kinds that the source has, or of one kind. A kind whose grains must
// stay gets a single entry, which says why.
Status add_grains_of(const cluster::Member& source, const std::string& kind,
                     const operations::LocalNode& node, const cluster::PlacementService& placement,
                     std::vector<cluster::PlacedActor>& all) {
  if (!source.abilities.reports_status) return {};
  GOAKT_TRY(
      const auto loads,
      node.client()->call(source.address(), wire::GetGrainLoads(), cluster::kHandOverTime).get());
  for (const wire::GrainLoad& load : loads) {
    if (load.active == 0 || (!kind.empty() && !names::is_same_type(load.kind, kind))) continue;
    if (const char* const obstacle = cluster::why_grains_stay(load, !kind.empty())) {
      all.push_back({.name = GrainId(load.kind, "*").text(),
                     .kind = load.kind,
                     .node = source.id,
                     .is_relocatable = false,
                     .is_grain = true,
                     .stays_because = obstacle});
      continue;
    }
    GOAKT_TRY(const auto grains, coro::block_on([&] { return placement.find_grains(load.kind); }));
    all.insert(all.end(), grains.begin(), grains.end());
  }
  return {};
}

Prepared move_from_node(const operations::LocalNode& node, const Request& request, Fields& fields,
                        operations::Maintenance& maintenance) {
  ChosenMove move = read_move("placement.move", request, fields);
  const auto from = present_member_id(fields.required_text("from"), node);
  const std::string kind = fields.text("kind").value_or("");
  const auto limit = fields.integer("limit", 1, INT64_MAX);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  if (!from) return problem(from.error());
  const auto rules = maintenance.rules().read();
  if (!rules) return problem(rules.error());
  const cluster::PlacementService& placement = maintenance.placement();
  if (const auto known = check_kind_exists(kind, node, placement); !known)
    return problem(known.error());
  const cluster::ClusterView view = node.view();
  const cluster::Member* const source = view.find(*from);
  if (source == nullptr || !source->is_present())
    return problem(Problem::node_not_found, node.name_of(*from) + " has left");
  auto all = coro::block_on([&] { return placement.find_actors(); });
  if (!all) return problem(all.error());
  if (const Status added = add_grains_of(*source, kind, node, placement, *all); !added)
    return problem(added.error());
  const std::vector<cluster::Host> hosts = cluster::hosts_of(view);
  std::int64_t movable = 0;
  for (cluster::PlacedActor& actor : *all) {
    if (movable == limit) break;
    if (actor.node != *from || (!kind.empty() && !names::is_same_type(actor.kind, kind))) continue;
    if (is_named(*source, cluster::pin_of(actor, *rules))) {
      actor.is_relocatable = false;
      actor.stays_because = "it is pinned to its node";
    }
    if (actor.is_relocatable && !cluster::is_bound_to_oldest(actor, hosts)) ++movable;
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
  using operations::RebalanceBy;
  const RebalanceBy measure =
      fields.word("by", {"count", "work"}) == "work" ? RebalanceBy::work : RebalanceBy::count;
  const cluster::AcceptedLosses accepted = read_accepted_losses(fields);
  const operations::RebalanceMode mode{measure, accepted};
  options.tolerance = read_tolerance(fields).value_or(options.tolerance);
  if (const auto count = fields.integer("maxMoves", 1, INT64_MAX))
    options.max_moves = static_cast<std::uint64_t>(*count);
  if (const auto count = fields.integer("concurrency", 1, remote::MoveRequest::kMaxNames))
    options.concurrency = static_cast<std::uint32_t>(*count);
  if (const auto time = fields.integer("minAgeMs", 0, UINT32_MAX))
    options.min_age_ms = static_cast<std::uint32_t>(*time);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  if (const auto known = check_kind_exists(options.kind, node, maintenance.placement()); !known)
    return problem(known.error());
  if (measure == RebalanceBy::work && cluster::is_mixed(node.view()))
    return problem(Problem::peer_unsupported,
                   std::string("a rebalance by work is not possible ") + cluster::kWhileMixed,
                   "goaktctl members");
  operations::Rebalancer& rebalancer = maintenance.rebalancer();
  PlannedChange change{
      "placement.rebalance", "cluster", {}, [&rebalancer, &request, options, mode] {
        return operation_response(
            rebalancer.start(options, request.caller, request.request_id, mode));
      }};
  if (request.dry_run || accepted != cluster::AcceptedLosses::all) {
    const auto plan = coro::block_on([&] { return rebalancer.plan(options, measure); });
    // The operation tries for longer, and checks its plans too.
    if (!plan && !request.dry_run) return change;
    if (!plan) return problem(plan.error());
    if (const auto kept = refuse_losses(*plan, accepted); !kept) return problem(kept.error());
    describe_plan(*plan, node, change);
    if (measure == RebalanceBy::count && plan->moves.empty() && plan->transfers.empty())
      if (const auto warnings = rebalancer.warn_of_saturation(); !warnings.empty())
        change.detail->set("warnings", warnings);
  }
  return change;
}

}  // namespace

void add_move_routes(Router& router, const operations::LocalNode& node) {
  const auto with = [&](auto prepare) {
    return with_maintenance(node, std::bind_front(prepare, std::cref(node)));
  };
  router.change("POST", "/v1/actors/{name}/move", Role::operate, with(move_actor));
  router.change("POST", "/v1/grains/{kind}/{name}/move", Role::operate, with(move_grain));
  router.change("POST", "/v1/placement/move", Role::operate, with(move_from_node));
  router.change("POST", "/v1/placement/rebalance", Role::operate, with(rebalance));
}

}  // namespace goakt::admin
