#include "goakt/cluster/placement/move_plan.h"

#include <algorithm>

namespace goakt::cluster {

namespace {

// Chooses the target of an actor, and counts the actor there. `to` is empty if there is none.
PlannedMove assign_target(const PlacedActor& actor, std::vector<Host>& hosts,
                          const PlacementRules& rules, const EvacuationOptions& options) {
  std::vector<Host*> able;
  for (Host& host : hosts)
    if (host.is_active() && host.id() != actor.node && (host.is_goaktd || !actor.is_singleton) &&
        (options.to.empty() || std::ranges::count(options.to, host.id()) != 0))
      able.push_back(&host);
  const auto keep = [&](const auto& is_able) {
    std::erase_if(able, [&](const Host* host) { return !is_able(*host); });
    return !able.empty();
  };
  const auto nowhere = [&](std::string reason, Problem problem = Problem::no_eligible_node) {
    return PlannedMove{actor.name, actor.node, {}, std::move(reason), problem};
  };
  const auto choose = [&](Host* host, std::string reason) {
    ++host->actors;
    return PlannedMove{actor.name, actor.node, host->id(), std::move(reason)};
  };

  if (able.empty()) return nowhere("no target is active and responds");
  if (!keep([&](const Host& host) { return host.can_run(actor.kind, {}); }))
    return nowhere("no target has the kind " + actor.kind, Problem::kind_not_registered);
  if (!keep([&](const Host& host) { return host.can_run(actor.kind, actor.role); }))
    return nowhere("no target has the kind " + actor.kind + " and the role " + actor.role);

  const auto is_untried = [&](const Host* host) {
    return !actor.failed_targets.contains(host->id());
  };
  if (actor.is_singleton) {
    prefer(able, is_untried);
    return choose(able.front(), "the oldest member that can run the singleton");
  }
  const std::string_view pin = rules.pin_of(actor.name);
  if (pin == actor.node && !options.moves_pinned)
    return nowhere("it is pinned to its node", Problem::wrong_state);
  for (Host* host : able)
    if (host->id() == pin && is_untried(host)) return choose(host, "it is pinned there");

  const PlacementPolicy* const policy = rules.policy_of(actor.kind);
  if (options.to.empty()) {
    const auto is_allowed = [&](const Host* host) { return host->is_allowed_by(policy); };
    if (!options.may_break_rules && std::ranges::none_of(able, is_allowed))
      return nowhere("all targets have the weight 0, or the policy excludes them");
    prefer(able, is_allowed);
  }
  if (able.size() == 1) return choose(able.front(), "the only possible target");

  prefer(able, is_untried);
  prefer(able, [](const Host* host) { return host->is_goaktd; });
  const std::size_t of_all_versions = able.size();
  remove_outdated(able, [](const Host* host) { return host->status.app_version; });
  return choose(
      std::ranges::min(able, {},
                       [](const Host* host) { return host->load_with(host->actors + 1); }),
      able.size() < of_all_versions ? "the lowest load of the newest version" : "the lowest load");
}

}  // namespace

MovePlan plan_evacuation(const std::vector<PlacedActor>& actors, std::vector<Host> hosts,
                         const PlacementRules& rules, const EvacuationOptions& options) {
  MovePlan plan;
  for (const PlacedActor& actor : actors) {
    if (actor.is_singleton && !options.moves_singletons) {
      plan.staying.push_back({actor.name,
                              actor.node,
                              {},
                              "a singleton moves when its node leaves",
                              Problem::singleton_not_movable});
    } else if (!actor.is_relocatable) {
      plan.staying.push_back({actor.name, actor.node, {}, "it is not relocatable"});
    } else {
      PlannedMove move = assign_target(actor, hosts, rules, options);
      // The leader, which may be a GoAkt node, starts a singleton that remains after the leave.
      auto& list = !move.to.empty() ? plan.moves : actor.is_singleton ? plan.staying : plan.blocked;
      list.push_back(std::move(move));
    }
  }
  return plan;
}

}  // namespace goakt::cluster
