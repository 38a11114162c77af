#pragma once

#include "goakt/actor/internal/cell/cell.h"

#include <string_view>

namespace goakt::internal {

// Returns true if `parents` ("", "a", "a/b") are the names of the actors above `cell`. The cell
// must be in the name table, so that these exist.
inline bool is_below(const Cell& cell, std::string_view parents) {
  const Cell* above = &cell;
  while (!parents.empty()) {
    above = above->parent;
    if (above == nullptr || !parents.ends_with(above->name())) return false;
    parents.remove_suffix(above->name().size());
    if (!parents.empty() && !parents.ends_with('/')) return false;
    if (!parents.empty()) parents.remove_suffix(1);
  }
  // The name of a grain means nothing without its kind.
  return !above->has(kGrain);
}

}  // namespace goakt::internal
