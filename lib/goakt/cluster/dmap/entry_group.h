#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::dmap {

// Entries that the user of a map treats together, such as the records of the grains of one node. A
// member knows which groups each partition has, and their checksums, without reading its entries.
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
