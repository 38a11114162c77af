#include "goakt/cluster/placement/choose_node.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/hash.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <iterator>
#include <numeric>
#include <set>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kPrefersOtherZone = "the policy prefers another node zone";

// The versions of the application that some hosts run. They are only partially ordered, so there
// need not be a newest one.
class AppVersions {
 public:
  // `host` must outlive this object.
  void add(const MemberStatus& host) {
    const auto is_same = [&](const MemberStatus* known) {
      return known->app_version == host.app_version &&
             known->app_build.digest == host.app_build.digest &&
             known->app_build.generation == host.app_build.generation;
    };
    if (std::ranges::none_of(distinct_, is_same)) distinct_.push_back(&host);
  }

  bool has_newer_than(const MemberStatus& host) const {
    return std::ranges::any_of(
        distinct_, [&](const MemberStatus* known) { return host.is_outdated_by(*known); });
  }

 private:
  std::vector<const MemberStatus*> distinct_;
};

// Returns the versions of the hosts that report a handler for the message of a grain.
AppVersions versions_with_handler(const PlacedActor& grain, const std::vector<Host>& hosts) {
  AppVersions versions;
  for (const Host& host : hosts)
    if (is_in_service(host) && host.status.handles(grain.kind, grain.message_type))
      versions.add(host.status);
  return versions;
}

bool is_too_old(const MemberStatus& host, const PlacedActor& grain, const AppVersions& able) {
  const bool has_handler = host.handles(grain.kind, grain.message_type);
  if (!grain.newer_than) return !has_handler && able.has_newer_than(host);
  return !has_handler || !grain.newer_than->is_outdated_by(host);
}

// All versions must agree on it. FNV alone would rank similar ids alike for most names, so the
// finalizer of SplitMix64 follows.
std::uint64_t rendezvous_score(std::string_view name, std::string_view host) {
  std::uint64_t score = stable_hash(name) ^ stable_hash(host);
  score = (score ^ (score >> 30)) * 0xbf58476d1ce4e5b9;
  score = (score ^ (score >> 27)) * 0x94d049bb133111eb;
  return score ^ (score >> 31);
}

std::string objection_to_kind(const std::string& kind, const Member& host,
                              const PlacementRules& rules) {
  if (host.status.weight == 0) return "the node has the weight 0";
  return objection_to(host, rules.policy_of(kind));
}

// Chooses the node for one actor by applying the placement rules in turn to a list of candidates.
// A constraint removes the nodes that violate it, and the choice fails if no node is left. A
// preference moves the nodes that do not meet it to the end of the list, where they remain as
// fallbacks.
class NodeChooser {
 public:
  NodeChooser(const PlacedActor& actor, const std::vector<Host>& hosts, const PlacementRules& rules,
              const ChoiceOptions& options)
      : actor_(actor),
        hosts_(hosts),
        rules_(rules),
        options_(options),
        zones_(rules.zones_of(actor.kind)),
        is_bound_to_oldest_(is_bound_to_oldest(actor, hosts)),
        pin_(is_bound_to_oldest_ ? std::string_view() : pin_of(actor, rules)) {
    choice_.eligible.resize(hosts.size());
    std::iota(choice_.eligible.begin(), choice_.eligible.end(), std::size_t{0});
    choice_.preferred = hosts.size();
    if (options.explains) choice_.verdicts.resize(hosts.size());
  }

  NodeChoice choose() && {
    if (apply_constraints() && apply_preferences()) {
      rank();
    } else {
      choice_.eligible.clear();
      choice_.preferred = 0;
    }
    return std::move(choice_);
  }

 private:
  using Rank = Verdict::Rank;

  std::span<std::size_t> left() { return {choice_.eligible.data(), choice_.preferred}; }

  // Keeps the hosts that satisfy the rule. If none does, it keeps all and returns false. `why` is a
  // text or a function of the host.
  template <class Why, class Rule>
  bool narrow(Rank of_others, const Why& why, const Rule& rule) {
    const auto others =
        std::ranges::stable_partition(left(), [&](std::size_t i) { return rule(hosts_[i]); });
    const bool is_satisfied = others.size() != choice_.preferred;
    if (options_.explains && (is_satisfied || of_others != Rank::possible))
      for (const std::size_t i : others) {
        if (choice_.verdicts[i].rank >= of_others) continue;
        if constexpr (std::is_invocable_v<Why, const Host&>)
          choice_.verdicts[i] = {of_others, why(hosts_[i])};
        else
          choice_.verdicts[i] = {of_others, why};
      }
    if (is_satisfied) choice_.preferred -= others.size();
    return is_satisfied;
  }

  bool require(const auto& why, const auto& rule) { return narrow(Rank::impossible, why, rule); }

  bool prefer(const auto& why, const auto& rule) { return narrow(Rank::possible, why, rule); }

  bool refuse(std::string reason, Problem problem = Problem::no_eligible_node) {
    choice_.reason = std::move(reason);
    choice_.problem = problem;
    return false;
  }

  void pick(std::size_t best, const char* reason) {
    choice_.best = best;
    choice_.reason = reason;
  }

  bool may_have_grain_kind(const Host& host) const {
    return !actor_.is_grain || !host.status.has_reported() ||
           host.status.has_grain_kind(actor_.kind);
  }

  bool require_target() {
    const bool needs_hand_over = options_.is_live_move && (actor_.is_singleton || actor_.is_grain);
    const auto state = [](const Host& host) {
      return "the node is " + std::string(to_string(host.status.state));
    };
    const bool obeys_cordons =
        options_.is_live_move && options_.use_excluded != UseExcluded::if_no_other;
    const auto is_open = [&](const Host& host) {
      return options_.ignores_states || (obeys_cordons ? is_active(host) : is_in_service(host));
    };
    const auto is_other = [&](const Host& host) {
      return actor_.node.empty() || host.id != actor_.node;
    };
    const auto can_take_over = [&](const Host& host) {
      return host.abilities.moves_actors || !needs_hand_over;
    };
    return require("the node is the source", is_other) && require(state, is_open) &&
           require("the node does not respond, or cannot register actors",
                   std::mem_fn(&Host::responds)) &&
           require("the node runs GoAkt (Go)", can_take_over);
  }

  bool apply_constraints() {
    const std::string& kind = actor_.kind;
    choice_.lacks_target = !require_target();
    if (choice_.lacks_target) return refuse("no target is active and responds");
    const char* const only_go = "only GoAkt (Go) nodes support its options";
    if (actor_.needs_go &&
        !require(only_go, [](const Host& host) { return host.abilities.runs_go_records; }))
      return refuse(only_go);
    if (!require("the node lacks the kind",
                 [&](const Host& host) { return host.can_run(kind, {}); }))
      return refuse("no target has the kind " + kind, Problem::kind_not_registered);
    // A report may be out of date, so a caller that tries the hosts in turn also asks the others.
    const auto has_required_role = [&](const Host& host) {
      return host.can_run(kind, actor_.role) &&
             (options_.use_excluded == UseExcluded::if_others_fail || may_have_grain_kind(host));
    };
    if (!require("the node lacks the role that the application requires", has_required_role))
      return refuse("no target has the kind " + kind +
                    (actor_.role.empty() ? " and its role" : " and the role " + actor_.role));
    for (const std::string& role : actor_.roles_of_descendants)
      if (!require("the node lacks the role " + role + ", which a descendant requires",
                   [&](const Host& host) { return has_role(host.node.roles, role); }))
        return refuse("no suitable target has the role " + role + ", which a descendant requires");
    if (!actor_.is_grain) return true;

    const std::size_t of_any_age = choice_.preferred;
    const AppVersions able = versions_with_handler(actor_, hosts_);
    if (!require("the node's version is too old",
                 [&](const Host& host) { return !is_too_old(host.status, actor_, able); }))
      return refuse("no member with a newer version of the application can take the grain");
    needs_newer_ = choice_.preferred != of_any_age || actor_.newer_than != nullptr;
    return true;
  }

  bool apply_preferences() {
    const auto is_pinned_source = [&](const Host& host) {
      return host.id == actor_.node && is_named(host, pin_);
    };
    if (!options_.moves_pinned && std::ranges::any_of(hosts_, is_pinned_source))
      return refuse("it is pinned to its node", Problem::wrong_state);
    const UseExcluded use = options_.use_excluded;
    if (use == UseExcluded::never && !prefer_allowed() && !needs_newer_)
      return refuse("all targets have the weight 0, or the policy excludes them");
    if (use == UseExcluded::if_no_other) {
      prefer_able();
      prefer_allowed();
    }
    choice_.eligible.resize(choice_.preferred);

    prefer("a start on the node has failed",
           [&](const Host& host) { return !actor_.failed_targets.contains(host.id); });
    prefer_able();
    if (use == UseExcluded::if_others_fail) prefer_allowed();
    if (!zones_.prefer.empty()) prefer_zones();
    return true;
  }

  // Returns true if weights and policies do not apply to the actor on this host.
  bool is_exempt(const Host& host) const {
    return is_bound_to_oldest_ || is_named(host, pin_) || is_named(host, actor_.destination.text());
  }

  void prefer_zones() {
    const auto end_of_left = [&] { return choice_.eligible.begin() + std::ssize(left()); };
    const auto end_of_all_zones = end_of_left();
    prefer(kPrefersOtherZone,
           [&](const Host& host) { return is_exempt(host) || is_in_preferred_zone(host, zones_); });
    if (!options_.tries_all) choice_.eligible.erase(end_of_left(), end_of_all_zones);
  }

  // A grain has the same hash whether it is named by its text or by its path.
  std::string hashed_name() const {
    const auto grain = GrainId::from_text(actor_.name);
    return grain ? grain->path() : actor_.name;
  }

  // An actor that moves stays in its zone, because that keeps the spread as it is.
  std::string_view choose_zone() {
    std::set<std::string_view> zones;
    for (const std::size_t i : left()) zones.insert(hosts_[i].node.zone);
    const auto source = std::ranges::find(hosts_, actor_.node, &Host::id);
    if (source != hosts_.end() && zones.contains(source->node.zone)) return source->node.zone;
    if (options_.zone_turn)
      return *std::next(zones.begin(),
                        static_cast<std::ptrdiff_t>(*options_.zone_turn % zones.size()));
    const std::string name = hashed_name();
    return std::ranges::max(zones, {},
                            [&](std::string_view zone) { return rendezvous_score(name, zone); });
  }

  // If the database itself is away, a grain waits for it on any host.
  void prefer_able() {
    prefer("the node has not reported the kind",
           [&](const Host& host) { return may_have_grain_kind(host); });
    require("the node cannot reach the database",
            [&](const Host& host) { return !actor_.is_durable || !host.status.lacks_database; });
  }

  // Returns true if obeying the cordons would send an actor that has to move to a GoAkt (Go) node,
  // where it loses its state.
  bool cordons_cost_state() {
    const auto keeps_state = [&](std::size_t i) {
      return hosts_[i].abilities.moves_actors && !is_cordoned(hosts_[i]);
    };
    return options_.is_live_move && options_.use_excluded == UseExcluded::if_no_other &&
           std::ranges::none_of(left(), keeps_state);
  }

  // Returns false if the hosts that are left break a preference.
  bool prefer_allowed() {
    const bool ignores_cordons = options_.ignores_states || cordons_cost_state();
    const bool is_open = narrow(Rank::avoided, "the node is cordoned", [&](const Host& host) {
      return ignores_cordons || !is_cordoned(host);
    });
    const auto objection = [&](const Host& host) {
      return objection_to_kind(actor_.kind, host, rules_);
    };
    const auto is_allowed = [&](const Host& host) {
      return is_exempt(host) || objection(host).empty();
    };
    return narrow(Rank::avoided, objection, is_allowed) && is_open;
  }

  // Returns true if that has removed a host.
  bool prefer_newest() {
    AppVersions versions;
    for (const std::size_t i : left()) versions.add(hosts_[i].status);
    const std::size_t of_all_versions = choice_.preferred;
    prefer("another node has a newer version",
           [&](const Host& host) { return !versions.has_newer_than(host.status); });
    return choice_.preferred != of_all_versions;
  }

  // For strategies that determine a single host. The others keep their order.
  void pick_first(const char* reason, std::string_view why_not) {
    const std::span preferred = left();
    pick(preferred.front(), reason);
    if (!options_.explains) return;
    for (const std::size_t i : preferred.subspan(1))
      if (choice_.verdicts[i].rank == Rank::preferred)
        choice_.verdicts[i] = {Rank::possible, std::string(why_not)};
  }

  void pick_oldest() {
    std::string why_not = "another node is older";
    if (is_bound_to_oldest_) why_not += std::string(", and singletons ignore rules ") + kWhileMixed;
    pick_first("the oldest member that can run the singleton", why_not);
    choice_.preferred = 1;
  }

  void rank() {
    const auto pinned_to = [&](const Host&) { return "it is pinned to " + std::string(pin_); };
    if (!pin_.empty() && actor_.destination.empty() &&
        narrow(Rank::avoided, pinned_to, [&](const Host& host) { return is_named(host, pin_); }))
      return pick(left()[0], "it is pinned there");
    const PlacementPolicy* const policy = rules_.policy_of(actor_.kind);
    const Strategy strategy = policy != nullptr ? policy->strategy : Strategy::unset;
    if (is_bound_to_oldest_ || (actor_.is_singleton && strategy == Strategy::unset))
      return pick_oldest();
    if (choice_.eligible.size() == 1) return pick(left()[0], "the only possible target");
    if (options_.is_live_move)
      prefer("the node runs GoAkt (Go)",
             [](const Host& host) { return host.abilities.moves_actors; });
    prefer("the node is overloaded", [](const Host& host) { return !host.status.is_overloaded; });
    prefer("it is moving to another node",
           [&](const Host& host) { return is_named(host, actor_.destination.text()); });
    prefer("a roll has not accepted the node's version",
           [&](const Host& host) { return !is_unproven(host, rules_); });
    const bool has_outdated = (!actor_.is_grain || actor_.is_eager) && prefer_newest();

    const bool by_hash = options_.by_hash || strategy == Strategy::hash;
    // With other strategies, each zone suits a single actor, so an explanation names them all.
    if (zones_.spreads && !actor_.name.empty() && (by_hash || !options_.explains))
      prefer("the hash of its name chooses another node zone",
             [zone = choose_zone()](const Host& host) { return host.node.zone == zone; });
    if (by_hash && !actor_.name.empty()) {
      const std::string name = hashed_name();
      std::ranges::sort(left(), std::greater(),
                        [&](std::size_t i) { return rendezvous_score(name, hosts_[i].id.text()); });
      return pick_first("the hash of its name", "the hash of its name chooses another node");
    }
    const auto next_load = [&](std::size_t i) {
      return load_with(hosts_[i], hosts_[i].actors + actor_.size);
    };
    pick(std::ranges::min(left(), {}, next_load),
         has_outdated ? "the lowest count of the newest version" : "the lowest count");
  }

  const PlacedActor& actor_;
  const std::vector<Host>& hosts_;
  const PlacementRules& rules_;
  const ChoiceOptions& options_;
  const ZoneRules& zones_;
  const bool is_bound_to_oldest_;
  const std::string_view pin_;
  bool needs_newer_ = false;
  NodeChoice choice_;
};

}  // namespace

std::string_view to_string(Verdict::Rank rank) {
  constexpr std::array kWords = {"preferred", "possible", "avoided", "impossible"};
  return kWords[static_cast<std::size_t>(rank)];
}

NodeChoice choose_node(const PlacedActor& actor, const std::vector<Host>& hosts,
                       const PlacementRules& rules, const ChoiceOptions& options) {
  return NodeChooser(actor, hosts, rules, options).choose();
}

bool is_bound_to_oldest(const PlacedActor& actor, const std::vector<Host>& hosts) {
  return actor.is_singleton && std::ranges::any_of(hosts, &Host::is_in_mixed_cluster);
}

std::string_view pin_of(const PlacedActor& actor, const PlacementRules& rules) {
  if (rules.pins.empty()) return {};
  const auto grain = GrainId::from_text(actor.name);
  return rules.pin_of(grain ? grain->text() : actor.name);
}

BrokenPreference broken_preference(const PlacedActor& actor, const Member& member,
                                   const PlacementRules& rules) {
  using Rule = BrokenPreference::Rule;
  const std::string_view pin = pin_of(actor, rules);
  if (is_named(member, pin)) return {};
  if (!pin.empty()) return {Rule::pin, "it is pinned to " + std::string(pin)};
  if (std::string objection = objection_to_kind(actor.kind, member, rules); !objection.empty())
    return {member.status.weight == 0 ? Rule::weight : Rule::policy, std::move(objection)};
  if (!is_in_preferred_zone(member, rules.zones_of(actor.kind)))
    return {Rule::zone, kPrefersOtherZone};
  return {};
}

std::optional<Host> choose_substitute(PlacedActor actor, const Member& chosen,
                                      const std::vector<Host>& hosts, const PlacementRules& rules) {
  actor.node = chosen.id;
  const auto lacks_a_role = [&](const Host& host) {
    return std::ranges::any_of(chosen.node.roles,
                               [&](const auto& role) { return !has_role(host.node.roles, role); });
  };
  // Like hosts on which the actor has failed, these are chosen only if no other can run it.
  if (actor.role.empty() && !actor.is_singleton)
    for (const Host& host : hosts)
      if (lacks_a_role(host)) actor.failed_targets.insert(host.id);
  const NodeChoice choice = choose_node(actor, hosts, rules, {.moves_pinned = true});
  if (choice.eligible.empty()) return std::nullopt;
  return hosts[choice.best];
}

}  // namespace goakt::cluster
