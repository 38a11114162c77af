#pragma once

#include "goakt/base/clock.h"
#include "goakt/net/function.h"
#include "goakt/net/internal/socket.h"

#include <memory>

namespace goakt::net::internal {

class LoopCore;

// A descriptor whose loop reports when it is readable or writable. Call on the loop's thread only,
// except for the constructor. Each callback must own this object, and the loop must outlive it.
class PollableDescriptor {
 public:
  explicit PollableDescriptor(LoopCore& loop) : loop_(loop) {}

  ~PollableDescriptor();
  PollableDescriptor(const PollableDescriptor&) = delete;
  PollableDescriptor& operator=(const PollableDescriptor&) = delete;

  // Takes ownership of the descriptor. On failure, returns false and leaves it unchanged.
  [[nodiscard]] bool assign(Descriptor& descriptor);
  Descriptor release();

  void close() { release(); }

  bool is_open() const noexcept { return number() >= 0; }

  int number() const noexcept { return descriptor_.get(); }

  // Calls `ready` once when the descriptor is ready, never before the function has returned. If the
  // descriptor is closed or released first, `ready` is not called. At most one wait of each kind
  // may be pending.
  //
  // Input is reported only once, so the caller must have emptied the socket since the last report.
  // Input that arrives while no wait is pending ends the next one, even if it has been read by
  // then.
  void wait_readable(Function<void()> ready);
  void wait_writable(Function<void()> ready);

 private:
  struct Watch;

  LoopCore& loop_;
  Descriptor descriptor_;
  std::shared_ptr<Watch> watch_;  // set while it is open
};

// Calls a function on the loop's thread at a point in time. The same rules apply.
class DeadlineTimer {
 public:
  explicit DeadlineTimer(LoopCore& loop) : loop_(loop) {}

  DeadlineTimer(const DeadlineTimer&) = delete;
  DeadlineTimer& operator=(const DeadlineTimer&) = delete;

  // Replaces an earlier deadline, whose function is not called then.
  void set(TimePoint at, Function<void()> due);
  void cancel();

 private:
  struct Wait;

  LoopCore& loop_;
  std::shared_ptr<Wait> wait_;  // created when it is first needed
};

}  // namespace goakt::net::internal
