#pragma once

#include "goakt/actor/supervisor.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

// The rules of a supervisor as a list of error types and directives, in which "*" stands for all
// other errors.
namespace goakt {

using SupervisorRules = std::vector<std::pair<std::string, Directive>>;

// Returns the rules in the order for Supervisor::directive(): that for "*" comes first, because it
// removes those before it.
inline SupervisorRules in_applicable_order(SupervisorRules rules) {
  std::stable_partition(rules.begin(), rules.end(),
                        [](const auto& rule) { return rule.first == "*"; });
  return rules;
}

// Returns all rules in that order. The others are sorted by type.
inline SupervisorRules rules_of_supervisor(const Supervisor& supervisor) {
  SupervisorRules rules(supervisor.directives().begin(), supervisor.directives().end());
  if (const auto any = supervisor.directive_for("*")) rules.emplace_back("*", *any);
  return in_applicable_order(std::move(rules));
}

}  // namespace goakt
