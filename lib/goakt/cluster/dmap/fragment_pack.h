#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/fragment.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::dmap {

// Whether a copy of a partition is the one that decides, or a backup of it.
enum class CopyKind : std::uint8_t { primary = 1, backup = 2 };

// A batch of entries that one member of the distributed map sends to another, as the argument of
// the command internal.node.movefragment. The distributed map can hold several maps, each with its
// own name. All entries of a batch belong to the same map and the same partition.
struct GOAKT_INTERNAL_API FragmentPack {
  std::uint64_t partition = 0;
  CopyKind kind = CopyKind::primary;
  std::string map = {};
  // Encoded entries, one after the other.
  std::string entries = {};
  // The hash of each key and the offset of its entry in `entries`. Of several entries with the
  // same hash, a member written in Go keeps one.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> offsets = {};

  void add(std::uint64_t hash, const Entry& entry);

  std::string encode() const;
  // Checks every offset and entry, and that each hash belongs to its key. The messages of errors
  // are those of Olric, where it has one.
  static Result<FragmentPack> decode(std::string_view bytes);
};

}  // namespace goakt::dmap
