#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::cluster {

// Describes one side of a network partition, so that a SplitBrainStrategy can decide whether that
// side continues.
struct Side {
  std::size_t members = 0;
  // The number of members on all sides.
  std::size_t total = 0;
  bool has_oldest = false;
  // One of its members holds the lease in etcd, or is the arbiter of the StoreLease.
  bool has_lease = false;
};

// The rule that decides which side of a network partition continues to run actors. Of two sides
// that have no member in common, at most one wins.
struct GOAKT_INTERNAL_API SplitBrainStrategy {
  enum class Kind : std::uint8_t {
    // More than half of the members, or half of them with the oldest one.
    keep_majority,
    // The side that holds the lease.
    lease,
    // All sides continue.
    off
  };

  Kind kind = Kind::keep_majority;

  // The names are those of the configuration, such as "keep-majority".
  static std::optional<Kind> parse(std::string_view name);
  std::string_view name() const;

  bool wins(const Side& side) const;
};

}  // namespace goakt::cluster
