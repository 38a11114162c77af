#pragma once

#include "goakt/base/export.h"
#include "goakt/base/random.h"
#include "goakt/cluster/placement/choose_node.h"

namespace goakt::cluster {

// Returns true if `member` is saturated, and `other` can take work and has at most half its load.
GOAKT_INTERNAL_API bool can_relieve(const Member& other, const Member& member);

// Returns the member to which this node yields a new grain with `local` placement, or an empty id.
// It is one that can_relieve() this node, and that choose_node() prefers. Nothing is yielded unless
// is_cluster_calm().
//
// All nodes have the same old figures, so they would all choose the same least busy member. It
// takes the less busy of two random ones instead. Only that choice depends on `random`.
GOAKT_INTERNAL_API MemberId choose_less_busy_node(const PlacedActor& grain, const ClusterView& view,
                                                  const PlacementRules& rules, Rng& random);

}  // namespace goakt::cluster
