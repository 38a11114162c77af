#pragma once

#include "goakt/cluster/placement/planner.h"

#include <vector>

// The steps of plan() for a Balance and a Shed. They add to the plan. All `hosts` are active.

namespace goakt::cluster {

// Exempt actors are listed as staying if no others move in their place.
void balance_actors(const Balance& wish, const PlacementRules& rules, const Inventory& inventory,
                    std::vector<Host> hosts, Plan& plan);

// Gives each member its share of each kind whose loads are beyond the tolerance. Impaired members
// take no part. The moves that the plan has already count towards the limit.
void balance_grains(const Balance& wish, const PlacementRules& rules,
                    const std::vector<Host>& hosts, Plan& plan);

// Moves the busiest work of saturated members, with a transfer for each grain. Hosts without a
// report of their work take no part.
void shed_work(const Shed& wish, const PlacementRules& rules, const Inventory& inventory,
               const std::vector<Host>& hosts, Plan& plan);

}  // namespace goakt::cluster
