#pragma once

#include "tests/simulation/world.h"

#include <string_view>

// The name of an actor says what it is, and the id of a machine which role its node has.
namespace sim::moves {

inline bool is_singleton(std::string_view name) {
  return name.starts_with("singleton");
}

inline bool needs_role(std::string_view name) {
  return name.ends_with("-with-role");
}

// Its pre_start fails now and then on the target of a move.
inline bool may_fail_to_start(std::string_view name) {
  return name.ends_with("-b");
}

inline bool has_role(MachineId id) {
  return id % 2 == 0;
}

}  // namespace sim::moves
