#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <memory>
#include <vector>

namespace goakt::internal {

// Finds the coroutine handlers that hold back the messages of their actor for longer than
// SystemOptions::wait_warning. An actor is reviewed periodically, in its own turn, from the first
// time that one of its handlers waits until a review finds none that does. So a wait costs no timer
// and no look at the clock, and actors that do not wait cost nothing. Thread-safe.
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
