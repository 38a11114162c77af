#include "goakt/cluster/placement/rule_check.h"

#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/placement/choose_node.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kForceRuleHint = "correct the rule, or set it anyway with --force";

// Returns the hosts that satisfy the constraints of the kind whenever they are in service.
OrProblem<std::vector<Host>> find_able_hosts(const std::string& kind, const std::string& role,
                                             std::vector<Host> hosts) {
  PlacedActor actor{.kind = names::normalize_type(kind), .role = role};
  for (Host& host : hosts) {
    host.responds = true;
    actor.is_grain = actor.is_grain || host.status.has_grain_kind(actor.kind);
  }
  const NodeChoice choice = choose_node(
      actor, hosts, {}, {.use_excluded = UseExcluded::like_any_other, .ignores_states = true});
  if (choice.eligible.empty() && choice.problem == Problem::kind_not_registered)
    return problem(choice.problem, "no member has the kind " + kind, kForceRuleHint);
  std::vector<Host> able;
  for (const std::size_t i : choice.eligible) able.push_back(std::move(hosts[i]));
  return able;
}

}  // namespace

OrProblem<void> check_policy(const std::string& kind, const PlacementPolicy& policy,
                             const std::vector<Host>& hosts) {
  OrProblem<std::vector<Host>> able = hosts;
  if (kind != PlacementRules::kDefault) able = find_able_hosts(kind, {}, hosts);
  if (!able) return problem(able.error());
  const auto satisfies = [&](const Host& host) { return objection_to(host, &policy).empty(); };
  if (std::ranges::none_of(*able, satisfies)) {
    std::string detail = "no member satisfies the policy for " + kind;
    if (!able->empty())
      detail += " (" + able->front().name + ": " + objection_to(able->front(), &policy) + ")";
    return problem(Problem::no_eligible_node, std::move(detail), kForceRuleHint);
  }
  // Zones without members are left to check_zone_rules(), which tells a lost one from a new one.
  const auto is_preferred = [&](const Host& host) {
    return is_in_preferred_zone(host, policy.zones);
  };
  const auto is_usable = [&](const Host& host) { return is_preferred(host) && satisfies(host); };
  if (std::ranges::none_of(hosts, is_preferred) || std::ranges::any_of(*able, is_usable)) return {};
  return problem(
      Problem::no_eligible_node,
      "no member of the preferred node zones has the kind and satisfies the policy for " + kind,
      kForceRuleHint);
}

OrProblem<void> check_zone_rules(const ZoneRules& zones, const ZoneRules& before,
                                 const std::vector<Host>& hosts) {
  std::vector<std::string> added;
  for (const auto list : {&ZoneRules::prefer, &ZoneRules::exclude})
    for (const std::string& zone : zones.*list)
      if (std::ranges::count(before.*list, zone) == 0) added.push_back(zone);
  const bool adds_spreading = zones.spreads && !before.spreads;
  if (added.empty() && !adds_spreading) return {};
  if (std::ranges::any_of(hosts, &Host::is_in_mixed_cluster))
    return problem(Problem::peer_unsupported,
                   std::string("not all members follow rules about node zones ") + kWhileMixed,
                   "update all members first, or set the rule anyway with --force");
  for (const std::string& zone : added)
    if (std::ranges::none_of(hosts, [&](const Host& host) { return host.node.zone == zone; }))
      return problem(Problem::node_not_found, "no member is in the node zone " + zone,
                     kForceRuleHint);
  return {};
}

OrProblem<void> check_pin(const std::string& target, const std::string& node,
                          const std::vector<Host>& hosts, const std::string& kind,
                          const std::string& role) {
  const auto is_wanted = [&](const Host& host) { return is_named(host, node); };
  if (std::ranges::none_of(hosts, is_wanted))
    return problem(Problem::node_not_found, node + " is not a present member", kForceRuleHint);
  const auto grain = GrainId::from_text(target);
  if (!grain && kind.empty()) return {};
  const auto able = find_able_hosts(grain ? grain->kind() : kind, role, hosts);
  if (!able) return problem(able.error());
  if (std::ranges::any_of(*able, is_wanted)) return {};
  return problem(Problem::no_eligible_node, node + " lacks the kind or the role of " + target,
                 kForceRuleHint);
}

OrProblem<void> check_drain_of_grains(const MemberId& id, std::vector<Host> hosts,
                                      const PlacementRules& rules) {
  const auto source = std::ranges::find(hosts, id, &Member::id);
  if (source == hosts.end()) return {};
  // GoAkt (Go) nodes do not report their kinds of grains, so they may have any.
  for (Host& host : hosts)
    if (!host.status.has_reported()) host.kinds = source->status.grain_kinds;
  for (const std::string& kind : source->status.grain_kinds) {
    const PlacedActor grain{.kind = kind, .node = id, .is_grain = true};
    const NodeChoice choice = choose_node(
        grain, hosts, rules, {.use_excluded = UseExcluded::if_no_other, .explains = true});
    if (choice.eligible.empty())
      return problem(choice.problem, "no other member can run the grains of the kind " + kind,
                     "start a member that has the kind and its role, or add --force");
    const Verdict& verdict = choice.verdicts[choice.best];
    // Grains outside their preferred zones would still be worse off on an avoided host.
    const BrokenPreference broken = broken_preference(grain, *source, rules);
    if (verdict.rank == Verdict::Rank::avoided &&
        (!broken || broken.rule == BrokenPreference::Rule::zone))
      return problem(Problem::no_eligible_node,
                     "the grains of the kind " + kind + " would run against a preference (" +
                         hosts[choice.best].name + ": " + verdict.reason + ")",
                     "change the rule, or add --force");
  }
  return {};
}

}  // namespace goakt::cluster
