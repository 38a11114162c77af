#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/placement/internal/balance.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace goakt::cluster {

namespace {

// Plans the moves that balance one group of actors over the nodes. The actors of a group have the
// same kind and the same roles, and can therefore run on the same nodes. Each counts with the size
// of its tree.
class GroupBalancer {
 public:
  GroupBalancer(const PlacedActor& example, const std::vector<Host>& hosts,
                const PlacementRules& rules)
      : hosts_(hosts), rules_(rules) {
    const ZoneRules& zones = rules.zones_of(example.kind);
    for (const Host& host : hosts) {
      const auto has = [&](const std::string& role) { return host.can_run(example.kind, role); };
      if (has(example.role) && std::ranges::all_of(example.roles_of_descendants, has))
        shares_[host.id] = {&host, sharing_zone(host, zones)};
    }
    const PlacedActor any{.kind = example.kind,
                          .role = example.role,
                          .roles_of_descendants = example.roles_of_descendants};
    const auto choice = choose_node(any, hosts, rules);
    std::size_t targets = 0;
    for (const std::size_t index : choice.eligible) {
      Share& share = shares_.at(hosts[index].id);
      share.is_allowed = true;
      if (targets++ < choice.preferred) targets_[share.zone].push_back(&share);
    }
  }

  GroupBalancer(const GroupBalancer&) = delete;
  GroupBalancer& operator=(const GroupBalancer&) = delete;

  void add(const PlacedActor& actor) {
    const auto here = shares_.find(actor.node);
    if (here == shares_.end()) return;
    Share& share = here->second;
    has_descendants_ = has_descendants_ || actor.size != 1;
    share.before += actor.size;
    share.count += actor.size;
    if (share.is_allowed) zone_counts_[share.zone] += actor.size;
    if (is_bound_to_oldest(actor, hosts_) || !actor.is_relocatable) return;
    const std::string_view pin = pin_of(actor, rules_);
    // A singleton moves because of a rule, but never to level the load.
    if (pin.empty() && actor.is_singleton && share.is_allowed) return;
    if (pin.empty()) return share.movable.push_back(&actor);
    if (is_named(*share.host, pin)) return;
    for (auto& [id, there] : shares_)
      if (is_named(*there.host, pin)) return move(actor, share, there, "it is pinned there");
  }

  std::vector<PlannedMove> finish(std::uint32_t tolerance) {
    if (!targets_.empty()) {
      for (auto& [id, share] : shares_)
        std::ranges::stable_sort(share.movable, {}, &PlacedActor::size);
      clear_excluded_hosts();
      level_zones(tolerance);
      for (const auto& [zone, targets] : targets_)
        level(zone, mean_load(zone) * tolerance / 100 + kRoundingError);
    }
    return std::move(moves_);
  }

 private:
  static constexpr double kRoundingError = 1e-9;

  // The actors of the group on one host.
  struct Share {
    const Host* host = nullptr;
    std::string_view zone = {};  // its sharing_zone()
    bool is_allowed = false;
    std::uint64_t before = 0;
    std::uint64_t count = 0;                       // after the moves that are planned so far
    std::vector<const PlacedActor*> movable = {};  // in finish(), the smallest tree is the first

    double load() const { return load_with(*host, count); }

    double next_load() const { return load_with(*host, count + 1); }

    // Returns the largest movable tree that does not exceed the size, or else the smallest.
    std::vector<const PlacedActor*>::iterator closest_to(std::uint64_t size) {
      return std::prev(std::ranges::upper_bound(movable, std::max(size, movable.front()->size), {},
                                                &PlacedActor::size));
    }

    const PlacedActor& take(std::vector<const PlacedActor*>::iterator position) {
      const PlacedActor& actor = **position;
      movable.erase(position);
      return actor;
    }
  };

  void move(const PlacedActor& actor, Share& from, Share& to, std::string reason) {
    from.count -= actor.size;
    to.count += actor.size;
    if (from.is_allowed) zone_counts_[from.zone] -= actor.size;
    if (to.is_allowed) zone_counts_[to.zone] += actor.size;
    moves_.push_back({actor.name, actor.node, to.host->id, std::move(reason)});
  }

  Share& best_target(std::string_view zone) const {
    return *std::ranges::min(targets_.at(zone), {}, &Share::next_load);
  }

  // Returns that of the zone with the fewest actors.
  Share& best_target() {
    const auto count = [&](const auto& zone) { return zone_counts_[zone.first]; };
    return best_target(std::ranges::min_element(targets_, {}, count)->first);
  }

  double mean_load(std::string_view zone) const {
    double actors = 0;
    double weights = 0;
    for (const auto& [id, share] : shares_) {
      if (!share.is_allowed || share.zone != zone) continue;
      actors += static_cast<double>(share.count);
      weights += share.host->status.weight;
    }
    return actors / weights;
  }

  std::string why_excluded(const Host& host, const PlacedActor& actor) const {
    const BrokenPreference broken = broken_preference(actor, host, rules_);
    if (broken.rule == BrokenPreference::Rule::weight) return "its node has the weight 0";
    return broken.rule == BrokenPreference::Rule::zone ? broken.reason
                                                       : "the policy excludes its node";
  }

  // Among the shares that have a movable actor, returns the one with the highest load in the
  // fullest zone, or in the given one. Returns null if there is none.
  Share* fullest(std::optional<std::string_view> zone = {}) {
    const auto rank = [&](const Share& one) {
      return std::pair(zone_counts_[one.zone], one.load());
    };
    Share* from = nullptr;
    for (auto& [id, share] : shares_)
      if (share.zone == zone.value_or(share.zone) && !share.movable.empty() &&
          (from == nullptr || rank(share) > rank(*from)))
        from = &share;
    return from;
  }

  void clear_excluded_hosts() {
    for (auto& [id, share] : shares_) {
      if (share.is_allowed) continue;
      for (const PlacedActor* actor : std::exchange(share.movable, {}))
        move(*actor, share, best_target(), why_excluded(*share.host, *actor));
    }
  }

  // Moves actors from the zone with the most to that with the fewest, while that reduces the most.
  void level_zones(std::uint32_t tolerance) {
    std::uint64_t actors = 0;
    for (const auto& [zone, count] : zone_counts_) actors += count;
    const auto tolerated = std::max<std::uint64_t>(actors * tolerance / 100 / targets_.size(), 1);
    while (Share* const from = fullest()) {
      Share& to = best_target();
      if (zone_counts_[from->zone] <= zone_counts_[to.zone] + tolerated) return;
      const std::uint64_t gap = zone_counts_[from->zone] - zone_counts_[to.zone];
      const auto tree = from->closest_to(gap / 2);
      if ((*tree)->size >= gap) return;
      const PlacedActor& actor = from->take(tree);
      move(actor, *from, to, "the policy spreads " + actor.kind + " over the node zones");
    }
  }

  // Moves actors from the highest load of the zone to the lowest, while that reduces the highest.
  void level(std::string_view zone, double tolerated) {
    while (Share* const from = fullest(zone)) {
      Share& to = best_target(zone);
      if (from->load() - to.load() <= tolerated || to.next_load() >= from->load()) return;
      // So many actors would give both the same load.
      const double excess =
          (from->load() - to.load()) / (load_with(*from->host, 1) + load_with(*to.host, 1));
      const auto tree = from->closest_to(static_cast<std::uint64_t>(excess + kRoundingError));
      if (load_with(*to.host, to.count + (*tree)->size) >= from->load()) {
        // All of its trees are too large, but those of another host may not be.
        from->movable.clear();
        continue;
      }
      const PlacedActor& actor = from->take(tree);
      move(actor, *from, to,
           "its node has " + std::to_string(from->before) + " of " + actor.kind +
               (has_descendants_ ? " and their descendants" : "") + ", the target " +
               std::to_string(to.before));
    }
  }

  const std::vector<Host>& hosts_;
  const PlacementRules& rules_;
  std::map<MemberId, Share> shares_;
  // Both are by Share::zone. The counts are those of the allowed hosts.
  std::map<std::string_view, std::vector<Share*>> targets_;
  std::map<std::string_view, std::uint64_t> zone_counts_;
  std::vector<PlannedMove> moves_;
  bool has_descendants_ = false;
};

std::vector<PlannedMove> level_groups(const std::vector<PlacedActor>& actors,
                                      const std::vector<Host>& hosts, const PlacementRules& rules,
                                      const RebalanceOptions& options) {
  std::map<std::tuple<std::string, std::string, std::set<std::string>>, GroupBalancer> groups;
  for (const PlacedActor& actor : actors) {
    if (!options.kind.empty() && !names::is_same_type(actor.kind, options.kind)) continue;
    const std::tuple<std::string, std::string, std::set<std::string>> key(
        names::normalize_type(actor.kind), actor.role, actor.roles_of_descendants);
    groups.try_emplace(key, actor, hosts, rules).first->second.add(actor);
  }
  std::vector<PlannedMove> moves;
  for (auto& [key, group] : groups)
    for (PlannedMove& move : group.finish(options.tolerance))
      if (moves.size() < options.max_moves) moves.push_back(std::move(move));
  return moves;
}

}  // namespace

void balance_actors(const Balance& wish, const PlacementRules& rules, const Inventory& inventory,
                    std::vector<Host> hosts, Plan& plan) {
  std::erase_if(hosts, [](const Host& host) { return !host.abilities.moves_actors; });
  std::map<std::string_view, const char*> spared;  // with the reasons
  for (const std::string& name : inventory.exempt)
    spared[name] = "it is younger than --min-age, or busy";
  for (const PlacedActor& actor : inventory.actors)
    if (wish.is_automatic && actor.state == StateInMove::lost)
      spared[actor.name] = "a move would lose state";
  std::vector<PlannedMove> moves = level_groups(inventory.actors, hosts, rules, wish.options);
  if (!spared.empty()) {
    std::vector<PlacedActor> actors = inventory.actors;
    for (PlacedActor& actor : actors)
      if (spared.contains(actor.name)) actor.is_relocatable = false;
    const auto ideal = std::exchange(moves, level_groups(actors, hosts, rules, wish.options));
    std::size_t listed = moves.size();
    for (const PlannedMove& move : ideal)
      if (spared.contains(move.name) && listed++ < ideal.size())
        plan.staying.push_back({move.name,
                                move.from,
                                {},
                                spared.at(move.name),
                                Problem::wrong_state,
                                StayReason::exempt});
  }
  std::ranges::move(moves, std::back_inserter(plan.moves));
}

}  // namespace goakt::cluster
