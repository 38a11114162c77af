#include "goakt/server/admin/findings/zone_checks.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/findings/inspection.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// The ids of the members of each zone. Members without a zone are left out.
using MembersByZone = std::map<std::string, std::set<std::string>>;

MembersByZone members_by_zone(const std::vector<cluster::Host>& members) {
  MembersByZone zones;
  for (const cluster::Host& member : members)
    if (!member.node.zone.empty()) zones[member.node.zone].insert(member.id.text());
  return zones;
}

std::string first_names(const std::vector<std::string>& all) {
  std::string text;
  for (std::size_t i = 0; i < std::min(all.size(), kNamedActors); ++i)
    text += (i == 0 ? "" : ", ") + all[i];
  return all.size() > kNamedActors ? text + " and others" : text;
}

// Describes how the loss of all members in one zone would harm the cluster. Each public function
// checks for one type of harm, and returns an empty string if that harm would not occur.
class ZoneLoss {
 public:
  ZoneLoss(const ZoneLayout& layout, const std::set<std::string>& lost)
      : layout_(layout), lost_(lost) {}

  std::string harm_to_quorum() const {
    const std::size_t total = layout_.members.size();
    const std::string share =
        "it has " + std::to_string(lost_.size()) + " of " + std::to_string(total) + " members";
    if (lost_.size() > layout_.tolerated_failures)
      return "can stop the cluster: " + share + ", and at most " +
             std::to_string(layout_.tolerated_failures) + " may fail at once";
    if (total - lost_.size() < layout_.map.required_copies)
      return "would stop the actor registry: " + share +
             ", and cluster.read-quorum or cluster.write-quorum needs " +
             std::to_string(layout_.map.required_copies);
    return {};
  }

  // It reads the actual routing table, which a coordinator in Go may have computed.
  std::string harm_to_registry() const {
    const auto& partitions = layout_.map.partitions;
    const auto is_lost = [&](const std::string& id) { return lost_.contains(id); };
    const auto count = std::ranges::count_if(partitions, [&](const dmap::PartitionStatus& one) {
      return std::ranges::all_of(one.owners, is_lost) && std::ranges::all_of(one.backups, is_lost);
    });
    if (count == 0) return {};
    return "would destroy all copies of " + std::to_string(count) + " of " +
           std::to_string(partitions.size()) + " partitions of the actor registry" +
           why_copies_share_a_zone();
  }

  std::string harm_to_kinds() const {
    if (layout_.rules == nullptr) return {};
    std::set<std::string> kinds;
    for (const cluster::Host& member : layout_.members) {
      kinds.insert(member.kinds.begin(), member.kinds.end());
      kinds.insert(member.status.grain_kinds.begin(), member.status.grain_kinds.end());
    }
    std::vector<std::string> confined;
    for (const std::string& kind : kinds)
      if (is_confined(kind)) confined.push_back(kind);
    return confined.empty() ? "" : "would leave no member that may run " + first_names(confined);
  }

 private:
  std::string why_copies_share_a_zone() const {
    const auto has_no_backup = [](const dmap::PartitionStatus& one) { return one.backups.empty(); };
    if (std::ranges::all_of(layout_.map.partitions, has_no_backup))
      return ", because cluster.replica-count is 1";
    for (const cluster::Host& member : layout_.members)
      if (member.id.text() == layout_.map.coordinator && !member.abilities.coordinates)
        return ", because the oldest member, " + member.name +
               ", runs GoAkt (Go) and distributes them without regard to zones";
    return {};
  }

  // Returns true if members of this zone may run the kind, and no others.
  bool is_confined(const std::string& kind) const {
    const cluster::PlacementPolicy* const policy = layout_.rules->policy_of(kind);
    // Host::kinds also has the kinds of grains for which the member lacks the role.
    const bool is_grain = std::ranges::any_of(layout_.members, [&](const cluster::Host& member) {
      return member.status.has_grain_kind(kind);
    });
    bool runs_inside = false;
    for (const cluster::Host& member : layout_.members) {
      if (!is_in_service(member) || !objection_to(member, policy).empty()) continue;
      const bool has_kind =
          is_grain ? member.status.has_grain_kind(kind) : member.can_run(kind, {});
      if (lost_.contains(member.id.text()))
        runs_inside = runs_inside || has_kind;
      else if (has_kind || !member.responds)
        return false;
    }
    return runs_inside;
  }

  const ZoneLayout& layout_;
  const std::set<std::string>& lost_;
};

// The kinds of actors take a request to each member, so only one member checks them.
bool checks_kinds_of_zones(const cluster::ClusterView& view) {
  const auto oldest = std::ranges::find_if(view.members(), [](const cluster::Member& member) {
    return member.is_working() && member.abilities.coordinates;
  });
  return oldest != view.members().end() && oldest->is_self;
}

}  // namespace

Findings find_zone_risks(const ZoneLayout& layout) {
  const MembersByZone zones = members_by_zone(layout.members);
  Findings found;
  if (zones.empty()) return found;
  std::vector<std::string> without_zone;
  for (const cluster::Host& member : layout.members)
    if (member.node.zone.empty())
      without_zone.push_back(member.name + (member.abilities.coordinates ? "" : " (Go)"));
  if (!without_zone.empty())
    found.push_back({FindingKind::zone_missing,
                     {},
                     "the effect of losing a zone is unknown, because these members have none: " +
                         first_names(without_zone)});
  if (zones.size() == 1) return found;
  for (const auto& [zone, ids] : zones) {
    const ZoneLoss loss(layout, ids);
    for (const auto& [aspect, harm] : {std::pair("/quorum", loss.harm_to_quorum()),
                                       std::pair("/registry", loss.harm_to_registry()),
                                       std::pair("/kinds", loss.harm_to_kinds())})
      if (!harm.empty())
        found.push_back(
            {FindingKind::zone_loss, zone + aspect, "the loss of the zone " + zone + " " + harm});
  }
  return found;
}

void inspect_zones(MemberInspection& in) {
  const auto has_zone = [](const cluster::Member& member) { return !member.node.zone.empty(); };
  if (std::ranges::none_of(in.view.present(), has_zone)) return;
  ZoneLayout layout{cluster::hosts_of(in.view), in.node.cluster()->authority.tolerated_failures()};
  const operations::Registry* const registry = in.node.registry();
  if (registry != nullptr && registry->map != nullptr) layout.map = registry->map->status();
  const auto rules = registry != nullptr ? registry->maintenance.rules().cached() : nullptr;
  if (rules && members_by_zone(layout.members).size() > 1 && checks_kinds_of_zones(in.view)) {
    auto asked = coro::block_on([&] { return registry->maintenance.placement().query_members(); });
    if (asked) {
      layout.members = *std::move(asked);
      layout.rules = rules.get();
    }
  }
  for (Finding& finding : find_zone_risks(layout)) {
    // The failure of a member explains why the others depend on one zone.
    if (finding.kind == FindingKind::zone_loss) finding.caused_by_member();
    in.add(std::move(finding));
  }
}

}  // namespace goakt::admin
