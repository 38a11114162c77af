#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/export.h"

#include <string>
#include <vector>

namespace goakt {

// One entry in the result of inventory_of(), which lists an actor and its descendants. The list is
// used to plan their move to another node. Plain value.
struct TreeMember {
  // Begins with the name of the actor at which the inventory begins, as in "orders/inventory".
  std::string path;
  std::string kind;
  // It is a child that the runtime starts again after a move, unlike one that its parent spawns.
  bool is_from_outside = false;
  // Its class overrides save_snapshot. Whether that returns a snapshot is certain only at the move.
  bool may_save_snapshot = false;
};

// Returns an actor of this node and then its descendants, level by level, or nothing
// if it has stopped. Does not disturb them. Actors of the runtime are left out. Thread-safe.
GOAKT_INTERNAL_API std::vector<TreeMember> inventory_of(const Pid& actor);

namespace internal {

struct Cell;

// Returns false for a child that belongs to the runtime.
bool moves_with_parent(const Cell& child);

}  // namespace internal

}  // namespace goakt
