#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// A member as a candidate for the placement of actors. It extends Member with what the member has
// reported when it was asked for its load: the kinds that it can run, and its number of actors.
// Plain value.
struct GOAKT_INTERNAL_API Host : Member {
  std::vector<std::string> kinds = {};
  // The number of actors that it runs.
  std::uint64_t actors = 0;
  // False if it has not answered a query, or cannot register names.
  bool responds = true;
  // Set only by PlacementService::query_grain_loads() and query_work().
  std::vector<wire::GrainLoad> grain_loads = {};
  // Set only by PlacementService::query_work().
  WorkReport work = {};
  // The result of is_mixed(). Each host has it, so that it holds for any selection of hosts.
  bool is_in_mixed_cluster = false;

  // An empty role is no condition.
  bool can_run(const std::string& kind, const std::string& role) const;
};

// Returns true if a member runs GoAkt (Go).
inline bool is_mixed(const ClusterView& view) {
  return std::ranges::any_of(view.present(),
                             [](const Member& member) { return !member.abilities.moves_actors; });
}

// Returns the members that are present and match, the oldest first. They have not been asked, so
// they have only their kinds of grains.
std::vector<Host> hosts_of(const ClusterView& view, const auto& matches) {
  std::vector<Host> hosts;
  hosts.reserve(view.size());
  for (const Member& member : view.present())
    if (matches(member)) hosts.push_back({member});
  if (is_mixed(view))
    for (Host& host : hosts) host.is_in_mixed_cluster = true;
  return hosts;
}

inline std::vector<Host> hosts_of(const ClusterView& view) {
  return hosts_of(view, [](const Member&) { return true; });
}

// -- What placement asks about any member

inline bool is_active(const Member& member) {
  return member.status.state == NodeState::active;
}

inline bool is_cordoned(const Member& member) {
  return member.status.state == NodeState::cordoned;
}

// Returns false if it is draining, drained or leaving.
inline bool is_in_service(const Member& member) {
  return is_active(member) || is_cordoned(member);
}

// Returns true for a member that takes part when grains are spread.
inline bool shares_grains(const Member& member) {
  return member.is_working() && member.abilities.reports_status && is_active(member) &&
         member.status.has_reported();
}

// Returns true for a member that can take over from one that has lost the database.
inline bool takes_durable_work(const Member& member) {
  return member.is_working() && is_in_service(member) && member.status.has_reported() &&
         !member.status.is_impaired(/*for_durable=*/true);
}

// Returns true if a rule that names `node` means this member. Unlike Member::name, its node.name
// also holds while its previous process is still a member.
inline bool is_named(const Member& member, std::string_view node) {
  return !node.empty() &&
         (node == member.id.text() || node == member.name || node == member.node.name);
}

// Returns true if the member has been updated, and gets only a share of the work.
inline bool is_unproven(const Member& member, const PlacementRules& rules) {
  return member.status.is_unproven ||
         std::ranges::any_of(rules.unproven,
                             [&](const std::string& node) { return is_named(member, node); });
}

// Returns false if the rules prefer other zones than that of the member.
inline bool is_in_preferred_zone(const Member& member, const ZoneRules& zones) {
  return zones.prefer.empty() || std::ranges::count(zones.prefer, member.node.zone) != 0;
}

// Returns the zone within which the member shares a kind with others by their weights. Unless the
// kind is spread over zones, that is the same for all members.
inline std::string_view sharing_zone(const Member& member, const ZoneRules& zones) {
  return zones.spreads ? std::string_view(member.node.zone) : std::string_view();
}

// Returns why the policy, which may be null, keeps actors from the member, or an empty text.
GOAKT_INTERNAL_API std::string objection_to(const Member& member, const PlacementPolicy* policy);

// Returns the load that the member has with that many actors. A weight of 0 counts as 1.
GOAKT_INTERNAL_API double load_with(const Member& member, std::uint64_t count);

}  // namespace goakt::cluster
