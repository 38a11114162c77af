#pragma once

#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <vector>

namespace goakt::internal {

class System;

// Stops actors periodically if a node has too many of them or its memory is short (passivation.h).
// Runs on a thread of the blocking pool, because sorting all actors takes time. Thread-safe.
class Evictor {
 public:
  explicit Evictor(System& system) : system_(system) {}

  void start();
  // A round that is running ends; no other begins.
  void stop();

  // Returns the user actors in the order in which they would be evicted.
  std::vector<Pid> candidates(EvictionPolicy policy) const;

 private:
  void arm() GOAKT_REQUIRES(mutex_);
  void round();
  void evict(EvictionPolicy policy, std::size_t count);

  System& system_;
  Mutex mutex_;
  bool running_ GOAKT_GUARDED_BY(mutex_) = false;
  Timers::Id timer_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::internal
