#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <memory>
#include <vector>

namespace goakt::internal {

// Detects coroutine handlers that wait for longer than SystemOptions::wait_warning, and so block
// the other messages of their actor. When a handler first waits, its actor is registered for a
// periodic check. The check runs in the actor's own turn, and unregisters the actor once none of
// its handlers is waiting. An individual wait thus needs no timer and does not read the clock, and
// actors that never wait cost nothing. Thread-safe.
class LongWaits {
 public:
  struct Wait {
    Pid actor;
    const MessageType* message;
  };

  // Call in the actor's turn when a handler begins to wait, unless CellExtension::is_wait_watched.
  void watch(Cell& cell);

  // Returns at most kMaxListed of the handlers that have waited too long.
  std::vector<Wait> list() const;

 private:
  static constexpr std::size_t kMaxListed = 100;

  // A wait is listed while the next review owns it, so an actor that ends needs to do nothing.
  using Listing = std::shared_ptr<const Wait>;

  void review_after(Cell& cell, Duration delay, Listing listing);
  void review(Cell& cell, Listing listing);
  // Returns null if the list is full.
  Listing add(const Wait& wait);

  mutable Mutex mutex_;
  std::vector<std::weak_ptr<const Wait>> listed_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
