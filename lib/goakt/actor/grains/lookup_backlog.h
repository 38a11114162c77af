#pragma once

#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

namespace goakt::internal {

// Limits how many grains of one kind are being located or activated at the same time, and queues
// the other grains. Each kind has its own instance, so that a flood of new grains of one kind does
// not delay the other kinds. Thread-safe.
class LookupBacklog {
 public:
  // Returns true if the lookup may begin. Otherwise finish() returns the grain later.
  bool begin(const GrainId& id) {
    MutexLock lock(mutex_);
    if (at_limit(Limit::grain_lookups, in_flight_ == kMaxInFlight)) {
      waiting_.push_back(id);
      return false;
    }
    ++in_flight_;
    return true;
  }

  // Ends a lookup, and returns the grain whose lookup takes its place.
  std::optional<GrainId> finish() {
    MutexLock lock(mutex_);
    if (waiting_.empty()) {
      --in_flight_;
      return std::nullopt;
    }
    GrainId next = std::move(waiting_.front());
    waiting_.pop_front();
    return next;
  }

  std::size_t in_flight() const {
    MutexLock lock(mutex_);
    return in_flight_;
  }

  bool empty() const {
    MutexLock lock(mutex_);
    return waiting_.empty();
  }

 private:
  // More requests at once would only lengthen the queues of the store, which all kinds share.
  static constexpr std::size_t kMaxInFlight = 256;

  mutable Mutex mutex_;
  std::deque<GrainId> waiting_ GOAKT_GUARDED_BY(mutex_);
  std::size_t in_flight_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::internal
