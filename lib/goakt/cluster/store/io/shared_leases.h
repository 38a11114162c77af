#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/etcd/api.h"

#include <chrono>
#include <map>
#include <vector>

namespace goakt::cluster {

// The leases of etcd for entries that are never renewed. A grant is a request and a write to disk
// of its own, on the connection that also renews the session, so entries with a similar ttl share
// one lease. Thread-safe.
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
