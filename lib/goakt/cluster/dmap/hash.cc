#include "goakt/cluster/dmap/hash.h"

#define XXH_INLINE_ALL
#define XXH_NO_INLINE_HINTS 1  // GCC cannot honour always_inline of xxHash 0.8.2 with -Og
#include <algorithm>
#include <array>
#include <string>
#include <xxhash.h>

namespace goakt::dmap {

std::uint64_t xxh64(std::string_view bytes) noexcept {
  return XXH64(bytes.data(), bytes.size(), 0);
}

std::uint64_t xxh3(std::string_view bytes) noexcept {
  return XXH3_64bits(bytes.data(), bytes.size());
}

std::uint64_t hash_key(std::string_view map, std::string_view key) {
  std::array<char, 512> joined;
  const std::size_t size = map.size() + key.size();
  if (size > joined.size()) return xxh3(std::string(map).append(key));
  std::copy(key.begin(), key.end(), std::copy(map.begin(), map.end(), joined.begin()));
  return xxh3({joined.data(), size});
}

}  // namespace goakt::dmap
