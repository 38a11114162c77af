#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <string>
#include <vector>

// Decides which running actors move, and where. The functions are pure, and their results depend on
// the current places of the actors only. So work that was interrupted continues with a new plan, on
// any member. `hosts` begin with the oldest, and include the sources.

namespace goakt::cluster {

struct PlannedMove {
  std::string name;
  MemberId from;
  // Empty if the actor does not move.
  MemberId to;
  // Why it moves, or why not; for people.
  std::string reason;
  // The same for programs, if it does not move.
  Problem problem = Problem::wrong_state;
  // The target was chosen despite its cordon. One that is cordoned later refuses the move.
  bool overrides_cordon = false;
};

struct MovePlan {
  std::vector<PlannedMove> moves = {};
  // Actors that should move but cannot.
  std::vector<PlannedMove> blocked = {};
  // Actors that are not meant to move: singletons, and those that are not relocatable.
  std::vector<PlannedMove> staying = {};
};

struct EvacuationOptions {
  // The only possible targets.
  std::vector<MemberId> to = {};
  bool moves_pinned = false;
  // For a node that leaves. Singletons move to the oldest member that can take them over.
  bool moves_singletons = false;
  // For a forced drain, or a move to a named node. Policies and weights then exclude none of `to`;
  // without `to`, they and cordons are broken only if they exclude all targets.
  bool may_break_rules = false;
};

// Plans to move all `actors` to other members, as choose_node() decides.
GOAKT_INTERNAL_API MovePlan plan_evacuation(const std::vector<PlacedActor>& actors,
                                            std::vector<Host> hosts, const PlacementRules& rules,
                                            const EvacuationOptions& options);

// Plans the fewest moves after which the actors obey the rules, and those of each kind and role are
// spread according to the weights. Only active members that can move actors take part, and no actor
// moves to an outdated version unless it is pinned there. The plan has `moves` only.
GOAKT_INTERNAL_API MovePlan plan_rebalance(const std::vector<PlacedActor>& actors,
                                           std::vector<Host> hosts, const PlacementRules& rules,
                                           const RebalanceOptions& options);

}  // namespace goakt::cluster
