#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/etcd/api.h"

#include <chrono>
#include <map>
#include <vector>

namespace goakt::cluster {

// Provides etcd leases for entries that expire and are never renewed. Entries with a similar time
// to live share one lease. A lease per entry would be expensive: each one costs a request and a
// disk write in etcd, and uses the same connection that renews the node's session. Thread-safe.
class SharedLeases {
 public:
  // The client must complete its calls before this object is destroyed.
  SharedLeases(etcd::Api& client, const Clock& clock) : client_(client), clock_(clock) {}

  // Provides a lease that lasts for at least `ttl` from now, and for less than three times as long.
  void get(Duration ttl, Callback<etcd::LeaseId> done);
  // Stops using a lease that etcd does not have, as after the loss of its data.
  void forget(etcd::LeaseId id);

 private:
  struct Lease {
    etcd::LeaseId id = 0;
    TimePoint usable_until = TimePoint::min();
    // Is not empty while a grant is in flight.
    std::vector<Callback<etcd::LeaseId>> waiting = {};
  };

  void on_granted(std::chrono::seconds ttl, TimePoint usable_until,
                  const Result<etcd::LeaseId>& granted);

  etcd::Api& client_;
  const Clock& clock_;
  Mutex mutex_;
  // By the ttl of their entries, rounded up to a power of two so that there are few.
  std::map<std::chrono::seconds, Lease> leases_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
