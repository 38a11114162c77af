#include "goakt/cluster/placement/host.h"

#include "goakt/base/formats/type_names.h"

#include <algorithm>

namespace goakt::cluster {

bool Host::can_run(const std::string& kind, const std::string& role) const {
  const auto is_kind = [&](const std::string& known) { return names::is_same_type(known, kind); };
  return has_role(node.roles, role) &&
         (std::ranges::any_of(kinds, is_kind) || std::ranges::any_of(status.grain_kinds, is_kind));
}

std::string objection_to(const Member& member, const PlacementPolicy* policy) {
  if (policy == nullptr) return {};
  if (!has_role(member.node.roles, policy->role))
    return "the policy requires the role " + policy->role;
  if (std::ranges::count(policy->zones.exclude, member.node.zone) != 0)
    return "the policy excludes the node zone " + member.node.zone;
  const auto is_this = [&](const std::string& node) { return is_named(member, node); };
  return std::ranges::any_of(policy->exclude, is_this) ? "the policy excludes the node" : "";
}

double load_with(const Member& member, std::uint64_t count) {
  return static_cast<double>(count) / std::max(member.status.weight, 1);
}

}  // namespace goakt::cluster
