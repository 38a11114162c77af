#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <string_view>
#include <vector>

namespace goakt::telemetry {

// The names that were added last. It keeps only their hashes, so adding one is cheap enough for
// each activation of a grain. Thread-safe.
class GOAKT_INTERNAL_API RecentNames {
 public:
  static constexpr std::size_t kKept = 32'768;

  // When it is full, this replaces the oldest name.
  void add(std::string_view name);
  // Takes linear time.
  bool contains(std::string_view name) const;

 private:
  mutable Mutex mutex_;
  std::vector<std::size_t> hashes_ GOAKT_GUARDED_BY(mutex_);
  std::size_t added_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::telemetry
