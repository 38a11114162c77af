#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/lease/lease_status.h"

#include <cstdint>
#include <optional>

namespace goakt::cluster {

// Detects that a node in a standby datacenter is connected to a stale copy of the store's database,
// one that no longer receives changes from the original. The datacenter that owns the store reports
// whether it is renewing the store lease. If it is, but the renewals do not appear in the database
// that this node reads, then that database is a stale copy.
//
// Once a copy has been detected, is_copy() stays true even if the owner stops reporting, because
// the owner's silence says nothing about the database. It becomes false when this node sees
// renewals again, which means that the node has reached another server. It also becomes false when
// the node's datacenter is no longer a standby. Not thread-safe.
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
