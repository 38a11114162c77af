#pragma once

#include "goakt/base/mutex.h"
#include "goakt/durable/storage/lease/lease_record.h"

#include <cstdint>

namespace goakt::storage {

// What a member of a cluster presents with each request. The store refuses a ticket that its record
// does not list, and an epoch above its own, which shows that it has been rewound.
struct LeasePass {
  Ticket ticket = 0;
  std::int64_t epoch = 0;  // the highest number that the node has seen

  bool operator==(const LeasePass&) const = default;
};

// Hands the current pass of a node to its connections; see Engine::for_member. Thread-safe.
class SharedLeasePass {
 public:
  LeasePass get() const {
    MutexLock lock(mutex_);
    return pass_;
  }

  void set(LeasePass pass) {
    MutexLock lock(mutex_);
    pass_ = pass;
  }

 private:
  mutable Mutex mutex_;
  LeasePass pass_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::storage
