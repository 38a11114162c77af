#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/host.h"

#include <cstddef>
#include <vector>

namespace goakt::cluster {

// The descendants of an actor as they are sent to one target node, and a list of what would be lost
// by the move to that node. Plain value.
struct PackedTree {
  std::vector<Descendant> descendants = {};
  std::vector<Loss> losses = {};
};

// Selects the descendants that `target` can take in a request of `max_bytes`. If their snapshots
// exceed that, the largest ones are lost. Error: type_not_registered if the runtime could not start
// a child there. With `may_lose_children`, that child and its descendants are lost instead.
GOAKT_INTERNAL_API Result<PackedTree> pack_tree(const MovingTree& tree, const Host& target,
                                                std::size_t max_bytes,
                                                bool may_lose_children = false);

}  // namespace goakt::cluster
