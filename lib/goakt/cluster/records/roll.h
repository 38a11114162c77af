#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/kind.h"

#include <cstdint>
#include <string>

namespace goakt::records {

// The progress of an unfinished rolling restart.
struct Roll {
  // There is at most one, under this key.
  static constexpr const char* kKey = "roll";

  // The only node that the roll may have taken out of service. Empty if the last roll has ended.
  std::string node = {};
  // Of the process that is to be replaced, as the admin API writes it.
  std::string birthdate = {};
  // The run of goaktctl that may take the next step.
  std::string run = {};
  // Until then, a command may restart the node. In milliseconds since 1970, or 0.
  std::int64_t command_deadline_ms = 0;
  std::string command_hash = {};
  // The number of members that the cluster must keep.
  std::uint32_t members = 0;

  bool operator==(const Roll&) const = default;
};

GOAKT_INTERNAL_API extern const Kind<Roll> kRolls;

}  // namespace goakt::records
