#include "goakt/cluster/dmap/internal/member_stats.h"

#include "goakt/base/formats/json.h"

#include <chrono>
#include <vector>

namespace goakt::dmap::internal {

namespace {

Json member_json(const MemberRecord& member) {
  return {{"name", member.name},
          {"id", member.id},
          {"birthdate", member.birthdate},
          {"meta", member.meta}};
}

// Olric writes null for an empty list.
Json members_json(const std::vector<MemberRecord>& members) {
  Json list;
  for (const MemberRecord& member : members) list.push_back(member_json(member));
  return list;
}

Json copy_json(const Route& route, const Partition::Maps& maps) {
  Json all = Json::object();
  for (const auto& [name, fragment] : maps)
    all[name] = {{"length", fragment.size()},
                 {"slab_info",
                  {{"allocated", fragment.allocated()},
                   {"inuse", fragment.used()},
                   {"garbage", fragment.garbage()}}},
                 {"num_tables", 1}};
  const std::vector<MemberRecord> previous(route.owners.begin(), route.owners.end() - 1);
  return {{"previous_owners", members_json(previous)},
          {"backups", members_json(route.backups)},
          {"length", count_entries(maps)},
          {"dmaps", std::move(all)}};
}

}  // namespace

std::string member_stats(const Core& core) {
  Json partitions = Json::object();
  Json backups = Json::object();
  for (std::size_t i = 0; i < core.partitions.size(); ++i) {
    const Route& route = core.route(i);
    const std::string id = std::to_string(i);
    if (core.owns(i)) partitions[id] = copy_json(route, core.partitions[i].primary);
    for (const MemberRecord& backup : route.backups)
      if (core.is_self(backup)) backups[id] = copy_json(route, core.partitions[i].backup);
  }
  Json members = Json::object();
  for (const MemberRecord& member : core.members)
    members[std::to_string(member.id)] = member_json(member);
  const auto uptime =
      core.clock.wall().time_since_epoch() - std::chrono::nanoseconds(core.self.birthdate);
  const Json stats = {
      {"cmdline", Json()},
      {"uptime_seconds", std::chrono::duration_cast<std::chrono::seconds>(uptime).count()},
      {"runtime", Json()},
      {"cluster_coordinator", member_json(core.coordinator())},
      {"member", member_json(core.self)},
      {"partitions", std::move(partitions)},
      {"backups", std::move(backups)},
      {"cluster_members", std::move(members)},
      {"network", Json::object()},
      {"dmaps", Json::object()},
      {"pub_sub", Json::object()}};
  return stats.dump();
}

}  // namespace goakt::dmap::internal
