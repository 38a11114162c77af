#include "goakt/node/telemetry/recent_names.h"

#include "goakt/base/limits.h"

#include <algorithm>
#include <functional>

namespace goakt::telemetry {

void RecentNames::add(std::string_view name) {
  const std::size_t hash = std::hash<std::string_view>()(name);
  MutexLock lock(mutex_);
  if (at_limit(Limit::recent_names, hashes_.size() == kKept))
    hashes_[added_ % kKept] = hash;
  else
    hashes_.push_back(hash);
  ++added_;
}

bool RecentNames::contains(std::string_view name) const {
  const std::size_t hash = std::hash<std::string_view>()(name);
  MutexLock lock(mutex_);
  return std::ranges::find(hashes_, hash) != hashes_.end();
}

}  // namespace goakt::telemetry
