#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <string_view>

namespace goakt::dmap {

// Returns the XXH64 hash with seed 0, which Olric uses for member ids, names and routing tables.
GOAKT_INTERNAL_API std::uint64_t xxh64(std::string_view bytes) noexcept;
// Returns the XXH3 hash with seed 0, with which GoAkt distributes keys and partitions.
GOAKT_INTERNAL_API std::uint64_t xxh3(std::string_view bytes) noexcept;

// The partition of a key is this hash modulo the number of partitions. It does not identify an
// entry, because keys with the same hash are easy to construct. Members written in Go nevertheless
// store only one entry per hash.
GOAKT_INTERNAL_API std::uint64_t hash_key(std::string_view map, std::string_view key);

}  // namespace goakt::dmap
