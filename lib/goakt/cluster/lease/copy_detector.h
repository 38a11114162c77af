#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/lease/lease_status.h"

#include <cstdint>
#include <optional>

namespace goakt::cluster {

// Finds out that the database of a standby datacenter is a copy of the store: the owner says
// that it renews the store lease, but its renewals do not arrive there.
//
// A copy remains one when the owner falls silent. So the result stands until the node sees other
// renewals, which means that it has reached another server. Not thread-safe.
class GOAKT_INTERNAL_API CopyDetector {
 public:
  // A member's confirmation may be as old as `max_age`.
  explicit CopyDetector(Duration max_age) : max_age_(max_age) {}

  void observe(const LeaseStatus& lease, bool does_owner_renew);

  bool is_copy() const { return is_copy_; }

 private:
  const Duration max_age_;
  // The sum of the counters of the listed processes.
  std::int64_t renewals_ = 0;
  // Since when the owner has renewed without changing it.
  std::optional<TimePoint> unchanged_since_;
  bool is_copy_ = false;
};

}  // namespace goakt::cluster
