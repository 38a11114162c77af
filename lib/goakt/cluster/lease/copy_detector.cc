#include "goakt/cluster/lease/copy_detector.h"

#include <utility>

namespace goakt::cluster {

void CopyDetector::observe(const LeaseStatus& lease, bool does_owner_renew) {
  std::int64_t renewals = 0;
  for (const storage::LeaseRow& row : lease.rows)
    if (lease.record.find(row.node.process) != nullptr) renewals += row.renewals;
  const bool is_unchanged =
      std::exchange(renewals_, renewals) == renewals && lease.role == StoreRole::standby;
  is_copy_ = is_copy_ && is_unchanged;
  if (!is_unchanged || !lease.error.empty() || !does_owner_renew) return unchanged_since_.reset();
  if (!unchanged_since_) unchanged_since_ = lease.read_at;
  // A member notices within one lease that its renewals fail. The second one is a margin.
  if (lease.read_at - *unchanged_since_ >= 2 * lease.record.duration + max_age_) is_copy_ = true;
}

}  // namespace goakt::cluster
