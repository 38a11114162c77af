#include "goakt/cluster/dmap/table_plan.h"

#include "goakt/cluster/dmap/ring.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::dmap {

namespace {

using Members = std::vector<MemberRecord>;

Members& holders_of(Route& route, CopyKind kind) {
  return kind == CopyKind::primary ? route.owners : route.backups;
}

bool contains(const Members& members, const MemberRecord& member) {
  return std::any_of(members.begin(), members.end(),
                     [&](const MemberRecord& one) { return one.id == member.id; });
}

void remove(Members& members, const MemberRecord& member) {
  std::erase_if(members, [&](const MemberRecord& one) { return one.id == member.id; });
}

}  // namespace

TablePlan plan_table(const RoutingTable& previous, const Members& members, std::size_t partitions,
                     std::size_t replicas, const std::unordered_set<std::uint64_t>& leaving,
                     ZoneOf zone_of) {
  Members staying = members;
  std::erase_if(staying, [&](const MemberRecord& member) { return leaving.contains(member.id); });
  if (staying.empty()) staying = members;
  std::vector<std::string> names, zones;
  for (const MemberRecord& member : staying) {
    names.push_back(member.name);
    if (zone_of != nullptr) zones.push_back(zone_of(member));
  }
  const Ring ring(names, partitions, std::move(zones));

  TablePlan plan;
  plan.table = previous;
  plan.table.routes.resize(partitions);
  for (std::size_t i = 0; i < partitions; ++i) {
    const Members owner{staying[ring.owner(i)]};
    Members backups;
    for (const std::size_t index : ring.backups(i, replicas - 1)) backups.push_back(staying[index]);
    for (const CopyKind kind : {CopyKind::primary, CopyKind::backup}) {
      const Members& wanted = kind == CopyKind::primary ? owner : backups;
      Members& holders = holders_of(plan.table.routes[i], kind);
      std::erase_if(holders, [&](const MemberRecord& one) { return !contains(members, one); });
      // Those that should have a copy are the last ones.
      for (const MemberRecord& member : wanted) remove(holders, member);
      for (const MemberRecord& member : holders) plan.former_holders.push_back({i, kind, member});
      holders.insert(holders.end(), wanted.begin(), wanted.end());
    }
  }
  return plan;
}

void remove_holder(RoutingTable& table, const FormerHolder& holder) {
  remove(holders_of(table.routes[holder.partition], holder.kind), holder.member);
}

bool add_leftovers(RoutingTable& table, const MemberRecord& member, const LeftOverReport& report) {
  bool has_changed = false;
  const auto add = [&](const std::vector<std::uint64_t>& partitions, CopyKind kind) {
    for (const std::uint64_t partition : partitions) {
      if (partition >= table.routes.size()) continue;
      Members& holders = holders_of(table.routes[partition], kind);
      if (contains(holders, member)) continue;
      holders.insert(holders.begin(), member);
      has_changed = true;
    }
  };
  add(report.primaries, CopyKind::primary);
  add(report.backups, CopyKind::backup);
  return has_changed;
}

}  // namespace goakt::dmap
