#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <string>
#include <vector>

// Checks a new rule or a drain against the members, so that a mistake does not go unnoticed.
// Operators can override each refusal with --force, for example to prepare for a node that is yet
// to start. `hosts` are those of PlacementService::query_members(). Pure.

namespace goakt::cluster {

// Refusals: kind_not_registered; no_eligible_node if no member that has the kind satisfies it, or
// if the preferred zones have members, but none of those does.
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<void> check_policy(const std::string& kind,
                                                              const PlacementPolicy& policy,
                                                              const std::vector<Host>& hosts);

// Checks what is new since `before`, so that a lost zone does not block other changes. Refusals:
// peer_unsupported in a mixed cluster; node_not_found if no member is in a named zone.
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<void> check_zone_rules(const ZoneRules& zones,
                                                                  const ZoneRules& before,
                                                                  const std::vector<Host>& hosts);

// `target` is a key of PlacementRules::pins: the name of an actor, or GrainId::text(). `kind` and
// `role` are those of the actor, if it runs. Refusals: node_not_found, kind_not_registered,
// no_eligible_node.
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<void> check_pin(const std::string& target,
                                                           const std::string& node,
                                                           const std::vector<Host>& hosts,
                                                           const std::string& kind = {},
                                                           const std::string& role = {});

// Checks that each kind of grain of the member `id` keeps a node without it, and a preferred one if
// that member is preferred. A grain needs no spawn, so this includes kinds without active grains.
// Refusals: kind_not_registered, no_eligible_node.
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<void> check_drain_of_grains(const MemberId& id,
                                                                       std::vector<Host> hosts,
                                                                       const PlacementRules& rules);

}  // namespace goakt::cluster
