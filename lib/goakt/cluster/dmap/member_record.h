#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::dmap {

// Identifies a member of the distributed map. Gossip distributes this record as the member's
// metadata, so its encoding must not exceed 512 bytes.
//
// A member whose record cannot be decoded must be ignored. Olric, the Go implementation of the map,
// would assume that such a member started at time 0. It would then regard the member as the oldest
// one, and make it the coordinator.
struct GOAKT_INTERNAL_API MemberRecord {
  // HOST:PORT on which its distributed map listens.
  std::string name;
  std::uint64_t name_hash = 0;
  // Distinguishes successive processes with the same name.
  std::uint64_t id = 0;
  // Start of the process, in nanoseconds since 1970.
  std::int64_t birthdate = 0;
  // Data of the application: GoAkt's node metadata.
  std::string meta;

  // Creates a record and computes its hashes.
  static MemberRecord make(std::string name, std::int64_t birthdate, std::string meta);
  // Accepts keys in any order and integers of any width, and ignores unknown keys. Returns nothing
  // if one of the five keys is missing or has the wrong type.
  static std::optional<MemberRecord> decode(std::string_view bytes);

  std::string encode() const;

  bool operator==(const MemberRecord&) const = default;
};

// Returns the zone of a member according to its `meta`, or an empty text.
using ZoneOf = std::string (*)(const MemberRecord& member);

}  // namespace goakt::dmap
