#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// A member as a place for actors. Plain value.
struct GOAKT_INTERNAL_API Host {
  MemberStatus status;
  std::vector<std::string> roles = {};
  std::vector<std::string> kinds = {};
  // The number of actors that it runs.
  std::uint64_t actors = 0;
  // False for a GoAkt (Go) node, to which no state can travel.
  bool is_goaktd = true;
  // See name().
  std::string known_name = {};
  // Its node.name. Unlike name(), it also holds while its previous process is still a member.
  std::string configured_name = {};
  // False if it has not answered a query, or cannot register names.
  bool responds = true;

  const std::string& id() const { return status.id; }

  // Returns what people see of the member (NodeNames).
  const std::string& name() const { return known_name.empty() ? id() : known_name; }

  // Returns true if a rule that names `node` means this member.
  bool is_named(std::string_view node) const {
    return !node.empty() && (node == id() || node == known_name || node == configured_name);
  }

  bool is_active() const { return status.state == NodeState::active; }

  bool is_cordoned() const { return status.state == NodeState::cordoned; }

  // Returns false if it is draining, drained or leaving.
  bool is_in_service() const { return is_active() || is_cordoned(); }

  // An empty role is no condition.
  bool can_run(const std::string& kind, const std::string& role) const;
  // Returns why the policy, which may be null, keeps actors from it, or an empty text.
  std::string objection_of(const PlacementPolicy* policy) const;
  // Returns the load that it has with that many actors. A weight of 0 counts as 1.
  double load_with(std::uint64_t count) const;
};

}  // namespace goakt::cluster
