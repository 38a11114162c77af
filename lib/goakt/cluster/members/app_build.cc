#include "goakt/cluster/members/app_build.h"

#include "goakt/base/hash.h"

#include <algorithm>

namespace goakt::cluster {

std::string AppBuild::id() const {
  return stable_hash_text(std::to_string(digest), 8);
}

bool AppBuild::precedes(const AppBuild& other) const {
  if (digest == other.digest) return false;
  bool differs = false;
  std::int64_t added_features = 0;
  for (const KindInterface& ours : kinds) {
    const auto theirs = std::ranges::lower_bound(other.kinds, ours.name, {}, &KindInterface::name);
    if (theirs == other.kinds.end() || theirs->name != ours.name || *theirs == ours) continue;
    differs = true;
    added_features += std::int64_t{theirs->features} - std::int64_t{ours.features};
  }
  if (!differs) return false;
  if (generation != 0 && other.generation != 0 && generation != other.generation)
    return generation < other.generation;
  return added_features > 0;
}

}  // namespace goakt::cluster
