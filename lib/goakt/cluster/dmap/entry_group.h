#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::dmap {

// Identifies a group of related entries in the distributed map, such as the registry records of all
// grains on one node. For each partition, a member keeps track of which groups are present, and
// maintains a checksum of each group. It can therefore answer a request for a checksum, or skip a
// group in a listing, without reading the entries.
struct EntryGroup {
  // All keys of the group begin with it. Refers to a constant.
  std::string_view prefix;
  std::uint64_t label = 0;

  auto operator<=>(const EntryGroup&) const = default;
};

// Returns the group of an entry, if it has one. It is called for each write of each copy, with any
// bytes, and its result must depend on nothing else.
using GroupOf = std::optional<EntryGroup> (*)(std::string_view key, std::string_view value);

}  // namespace goakt::dmap
