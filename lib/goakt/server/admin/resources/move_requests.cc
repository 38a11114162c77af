#include "goakt/server/admin/resources/move_requests.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/placement/loss_forecast.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/resources/rules_document.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// The plan must fit into a response that another member forwards.
constexpr std::size_t kMaxPlannedActors = 10'000;

// Grains that stay have no target, so the transfers of one kind from one source are one entry.
std::vector<cluster::GrainTransfer> merge_targets(const std::vector<cluster::GrainTransfer>& all) {
  std::vector<cluster::GrainTransfer> merged;
  for (const cluster::GrainTransfer& one : all) {
    if (!merged.empty() && merged.back().from.id == one.from.id &&
        merged.back().request.kind == one.request.kind)
      merged.back().request.count += one.request.count;
    else
      merged.push_back(one);
  }
  return merged;
}

}  // namespace

Preparer with_maintenance(
    const operations::LocalNode& node,
    std::function<Prepared(const Request&, Fields&, operations::Maintenance&)> prepare) {
  return with_part(node, need_registry,
                   [prepare = std::move(prepare)](
                       const Request& request, const operations::Registry& registry) -> Prepared {
                     const auto body = Json::parse(request.body.empty() ? "{}" : request.body);
                     if (!body) return problem(body.error());
                     Fields fields(*body);
                     return prepare(request, fields, registry.maintenance);
                   });
}

tl::expected<cluster::MemberId, ProblemDetails> present_member_id(
    std::string_view text, const operations::LocalNode& node) {
  if (text.starts_with("node/")) text.remove_prefix(text.find('/') + 1);  // from goaktctl -o name
  if (check_is_this_node(text, node)) return node.id();
  const auto member = find_member(node, text);
  if (member && member->is_present()) return member->id;
  if (member && member->has_failed()) return problem(member_is_absent(*member));
  if (auto ambiguous = check_unambiguous(text, node)) return problem(*std::move(ambiguous));
  return problem(ProblemDetails(Problem::node_not_found,
                                "\"" + std::string(text) + "\" is not a present member")
                     .with_hint("goaktctl members"));
}

cluster::AcceptedLosses read_accepted_losses(Fields& fields) {
  const bool accepts = fields.flag("acceptLosses").value_or(false);
  if (!fields.flag("requireLossless").value_or(false))
    return accepts ? cluster::AcceptedLosses::all : cluster::AcceptedLosses::minor;
  if (accepts) fields.add_error("acceptLosses", "contradicts requireLossless");
  return cluster::AcceptedLosses::none;
}

OrProblem<void> refuse_losses(const cluster::Plan& plan, cluster::AcceptedLosses accepted) {
  const Status kept = cluster::check_losses(plan, accepted);
  if (kept) return {};
  if (accepted == cluster::AcceptedLosses::none)
    return problem(Problem::wrong_state, "the change is not lossless: " + kept.error().message(),
                   "nothing was changed; to accept the losses, use --accept-losses instead of "
                   "--require-lossless");
  return problem(Problem::wrong_state, "the change needs consent: " + kept.error().message(),
                 "nothing was changed; give these kinds a snapshot or declare them stateless, or "
                 "add --accept-losses, which lists the losses with --dry-run");
}

void describe_plan(const cluster::Plan& plan, const operations::LocalNode& node,
                   PlannedChange& change) {
  const auto is_grain = [](const cluster::PlannedMove& move) {
    return GrainId::from_text(move.name).has_value();
  };
  const auto named_grains = static_cast<std::size_t>(std::ranges::count_if(plan.moves, is_grain));
  const std::size_t moving = plan.moves.size() - named_grains;
  const std::uint64_t moving_grains = named_grains + count_grains(plan.transfers);
  change.summary = "would move " + counted(moving, "actor");
  if (plan.descendants != 0) change.summary += " with " + counted(plan.descendants, "descendant");
  if (moving_grains != 0) change.summary += " and " + counted(moving_grains, "grain");
  if (!plan.blocked.empty())
    change.summary += "; " + std::to_string(plan.blocked.size()) + " cannot move";
  if (!plan.staying.empty())
    change.summary += "; " + std::to_string(plan.staying.size()) + " would stay";
  const std::uint64_t staying = count_grains(plan.staying_grains);
  if (staying != 0) change.summary += "; " + counted(staying, "grain") + " would stay";
  std::uint64_t deactivated = 0;
  for (const cluster::Deactivation& kind : plan.deactivations) deactivated += kind.count;
  if (deactivated != 0) change.summary += "; would deactivate " + counted(deactivated, "grain");

  const cluster::PlacementService& placement = node.registry()->maintenance.placement();
  Json actors = Json::array();
  std::size_t total = 0;
  for (const auto* list : {&plan.blocked, &plan.staying, &plan.moves}) {
    for (const cluster::PlannedMove& move : *list) {
      if (++total > kMaxPlannedActors) continue;
      Json actor;
      actor.set("name", move.name).set("from", node.name_of(move.from));
      if (!move.to.empty()) actor.set("to", placement.name_of(move.to));
      if (move.to.empty()) actor.set("reasonCode", to_string(move.stay));
      actors.push_back(std::move(actor.set("reason", move.reason)));
    }
  }
  const auto staying_grains = merge_targets(plan.staying_grains);
  for (const auto* list : {&staying_grains, &plan.transfers}) {
    for (const auto& [from, request, reason, state] : *list) {
      if (++total > kMaxPlannedActors) continue;
      const bool is_named = !request.names.empty();
      Json some;
      some.set("name", is_named ? request.names.front()
                                : std::string(GrainId::kTextPrefix) + request.kind + "/*");
      some.set("from", node.name_of(from.id));
      if (list == &plan.transfers) some.set("to", node.name_of(request.target));
      some.set("reason", is_named ? reason : counted(request.count, "grain") + ": " + reason);
      actors.push_back(std::move(some.set("count", request.count)));
    }
  }
  const std::size_t truncated = total - actors.items().size();
  change.detail.emplace().set("moves", std::move(actors)).set("movesTruncated", truncated);
  change.detail->set("descendants", plan.descendants);
  change.detail->set("losses", plan.losses.to_json(cluster::LossReport::kMaxItems));
  if (moving_grains + deactivated != 0) change.detail->set("grains", moving_grains + deactivated);
  if (!plan.warnings.empty()) change.detail->set("warnings", plan.warnings);
}

void describe_rule_change(const cluster::PlacementRules& before, cluster::PlacementRules after,
                          const operations::LocalNode& node, PlannedChange& change) {
  auto differences = after.changes_since(before);
  // A policy that is set again differs only in its version.
  std::erase_if(differences, [](const auto& one) { return one.before == one.after; });
  change.changes = differences_json(differences);
  if (differences.empty()) return;
  const operations::Rebalancer& rebalancer = node.registry()->maintenance.rebalancer();
  const auto plan = coro::block_on([&] { return rebalancer.plan_under(std::move(after)); });
  // The change would succeed without a plan, so its dry run must not fail either.
  PlannedChange rebalance{{}, {}, {}, {}};
  if (plan)
    describe_plan(*plan, node, rebalance);
  else
    rebalance.summary = "cannot be planned: " + plan.error().message();
  change.plan = std::move(rebalance.detail).value_or(Json());
  change.plan->set("summary", rebalance.summary);
}

HandlerResult operation_response(const OrProblem<operations::OperationPtr>& started) {
  if (!started) return problem(started.error());
  return accepted_response(**started);
}

}  // namespace goakt::admin
