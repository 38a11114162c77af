#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/store.h"

#include <memory>
#include <string>

namespace goakt::cluster {

// An expiring entry in a store outside of the cluster, which at most one member holds. It is only
// requested during a split, and never released: its expiry keeps the other side from winning, too.
// Thread-safe.
class GOAKT_INTERNAL_API SplitBrainLease {
 public:
  // `store` must be linearizable. If it is shared, its calls must end before this object does.
  // `timeout` is that of the resolver.
  SplitBrainLease(std::shared_ptr<Store> store, Duration timeout);

  // Acquires or renews the lease, unless a request is in flight or was just made.
  void request(const std::string& member, TimePoint now);
  // No other member can hold the lease until more than `timeout` after that time.
  TimePoint held_until() const;

 private:
  // The store may call these while it is being destroyed, so they make no further request.
  void on_earlier_entry();
  void finish(TimePoint since, bool is_own);

  const Duration timeout_;
  mutable Mutex mutex_;
  bool is_busy_ GOAKT_GUARDED_BY(mutex_) = false;
  bool has_earlier_entry_ GOAKT_GUARDED_BY(mutex_) = false;
  TimePoint next_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  TimePoint held_until_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  const std::shared_ptr<Store> store_;  // last: its destructor completes the open calls
};

}  // namespace goakt::cluster
