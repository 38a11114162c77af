#pragma once

#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <map>
#include <string>

namespace goakt::cluster {

// Finds the weight and the cordon of this node, which the rules may hold under its id or its name.
// Plain value.
struct OwnRules {
  std::string id;
  std::string name;  // its node.name; may be empty

  // Returns null if there is no such rule.
  template <class Rule>
  const Rule* find(const std::map<std::string, Rule>& by_node) const {
    const auto found = by_node.find(by_node.contains(id) ? id : name);
    return found == by_node.end() ? nullptr : &found->second;
  }

  // Returns false if there was no such rule.
  template <class Rule>
  bool erase(std::map<std::string, Rule>& by_node) const {
    return by_node.erase(id) + by_node.erase(name) != 0;
  }

  int weight(const PlacementRules& rules) const {
    const int* const found = find(rules.weights);
    return found != nullptr ? *found : MemberStatus().weight;
  }
};

}  // namespace goakt::cluster
