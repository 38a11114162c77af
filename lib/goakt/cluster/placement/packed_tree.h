#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/host.h"

#include <cstddef>
#include <vector>

namespace goakt::cluster {

// The result of preparing an actor's descendants for a move to another node. It lists the
// descendants that the target node can take. It also lists the children and state snapshots that
// must be left behind, for example because a snapshot is too large. Plain value.
struct PackedTree {
  std::vector<Descendant> descendants = {};
  std::vector<Loss> losses = {};
  // Of the top-level actor.
  Belongings belongings = {};
};

// Selects the descendants that `target` can take in a request of `max_bytes`. Errors:
// type_not_registered if the runtime could not start a child there; invalid_argument if the tree is
// too large. With `may_lose_children`, such children and the largest snapshots are lost instead.
GOAKT_INTERNAL_API Result<PackedTree> pack_tree(const MovingTree& tree, const Host& target,
                                                std::size_t max_bytes,
                                                bool may_lose_children = false);

}  // namespace goakt::cluster
