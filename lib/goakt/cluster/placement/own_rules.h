#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <string>

namespace goakt::cluster {

// Identifies this node by its id and its name, in order to find its weight and its cordon in the
// cluster's placement rules. A rule may refer to a node in either way. Plain value.
struct OwnRules {
  MemberId id;
  std::string name;  // its node.name; may be empty

  // Returns null if there is no such rule.
  template <class Rule>
  const Rule* find(const SharedMap<Rule>& by_node) const {
    const auto found = by_node.find(by_node.contains(id.text()) ? id.text() : name);
    return found == by_node.end() ? nullptr : &found->second;
  }

  // Returns false if there was no such rule.
  template <class Rule>
  bool erase(SharedMap<Rule>& by_node) const {
    return by_node.erase(id.text()) + by_node.erase(name) != 0;
  }

  // Gives the status its weight and, if it is active, its cordon.
  void adopt(const PlacementRules& rules, MemberStatus& status, WallTime now) const {
    const int* const weight = find(rules.weights);
    status.weight = weight != nullptr ? *weight : MemberStatus().weight;
    const Cordon* const cordon = find(rules.cordons);
    if (cordon == nullptr || status.state != NodeState::active) return;
    status.state = NodeState::cordoned;
    status.reason = cordon->reason;
    status.by = cordon->by;
    status.since = now.time_since_epoch().count();
  }
};

}  // namespace goakt::cluster
