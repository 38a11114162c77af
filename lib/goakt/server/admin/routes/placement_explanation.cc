#include "goakt/actor/inspection/work.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/io/plan_executor.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/work_json.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

// The route that says for each member whether something may run there, and why.

namespace goakt::admin {

namespace {

// Describes a new actor or grain of the kind.
cluster::PlacedActor example_of_kind(const std::string& kind,
                                     const std::vector<cluster::Host>& hosts,
                                     const operations::LocalNode& node) {
  const GrainAccess grains(node.system());
  const auto has_grains = [&](const cluster::Host& host) {
    return host.status.has_grain_kind(kind);
  };
  if (grains.options_of(kind) != nullptr || std::ranges::any_of(hosts, has_grains)) {
    cluster::PlacedActor grain = cluster::placed_grain(GrainId(kind, "0"), grains);
    grain.name.clear();
    return grain;
  }
  const Kind* const known = node.kinds().find(kind);
  return {.kind = kind, .role = known != nullptr ? known->defaults.role : ""};
}

Result<cluster::PlacedActor> find_explained(const std::string& target,
                                            const std::vector<cluster::Host>& hosts,
                                            const operations::LocalNode& node,
                                            const cluster::PlacementService& placement) {
  constexpr std::string_view kKindPrefix = "kind/";
  if (target.starts_with(kKindPrefix))
    return example_of_kind(names::normalize_type(target.substr(kKindPrefix.size())), hosts, node);
  const auto grain = GrainId::from_text(target);
  if (grain) GOAKT_CHECK(grain->validate_local());
  GOAKT_TRY(const auto running, coro::block_on([&] { return placement.find_actors(target); }));
  if (!running.empty()) {
    const auto describe = [&] { return cluster::describe_actors(placement, {.actors = running}); };
    GOAKT_TRY(const cluster::Inventory described, coro::block_on(describe));
    return described.actors.front();
  }
  if (grain) return cluster::placed_grain(*grain, GrainAccess(node.system()));
  return unexpected(errors::actor_not_found(target).with_hint(
      "name a running top-level actor, grain/KIND/NAME or kind/KIND"));
}

// Members that do not share grains are not asked for a report, but have figures in their status.
void add_work_of(Json& verdict, const cluster::Member& member,
                 const std::vector<cluster::Host>& reports, const operations::LocalNode& node) {
  const auto asked = std::ranges::find(reports, member.id, &cluster::Host::id);
  if (member.is_self)
    verdict.set("work", work_json(report_work(node.system(), kShownBusiest)));
  else if (has_known_work(member) && asked != reports.end())
    verdict.set("work", work_json(asked->work));
  else if (has_known_work(member) && !cluster::shares_grains(member))
    verdict.set("work", work_json(member.status.work));
}

HandlerResult explain_placement(const operations::LocalNode& node, const Request& request,
                                const operations::Registry& registry) {
  const cluster::PlacementService& placement = registry.maintenance.placement();
  const auto rules = registry.maintenance.rules().read();
  if (!rules) return problem(rules.error());
  const auto hosts = coro::block_on([&] { return placement.query_members(); });
  if (!hosts) return problem(hosts.error());
  auto actor = find_explained(std::string(request.param("target")), *hosts, node, placement);
  if (!actor) return problem(actor.error());

  // Its node is judged like the others.
  const cluster::MemberId current = std::exchange(actor->node, {});
  const cluster::Strategy of_grains =
      cluster::strategy_of_grains(actor->kind, GrainAccess(node.system()), *rules);
  const cluster::NodeChoice choice =
      cluster::choose_node(*actor, *hosts, *rules,
                           {.use_excluded = cluster::UseExcluded::if_no_other,
                            .by_hash = of_grains == cluster::Strategy::hash,
                            .explains = true});
  const auto reports = ask_for_work(placement);
  Json items = Json::array();
  for (std::size_t i = 0; i < hosts->size(); ++i) {
    const auto& [rank, reason] = choice.verdicts[i];
    Json item;
    item.set("kind", "PlacementVerdict").set("node", (*hosts)[i].name);
    item.set("runsHere", (*hosts)[i].id == current).set("verdict", cluster::to_string(rank));
    item.set("reason",
             reason.empty() ? "the node satisfies all constraints and preferences" : reason);
    add_work_of(item, (*hosts)[i], reports, node);
    items.push_back(std::move(item));
  }
  return json_response(list_json(std::move(items)));
}

}  // namespace

void add_explanation_routes(Router& router, const operations::LocalNode& node) {
  router.add("GET", "/v1/placement/explain/{target}", Role::viewer,
             with_part(node, need_registry, std::bind_front(explain_placement, std::cref(node))));
}

}  // namespace goakt::admin
