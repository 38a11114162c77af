#pragma once

#include "goakt/base/clock.h"
#include "goakt/net/function.h"
#include "goakt/net/internal/socket.h"

#include <memory>

namespace goakt::net::internal {

class LoopCore;

// A file descriptor that is registered with an event loop, which reports when it is readable or
// writable. Call all methods except the constructor on the loop's thread.
class PollableDescriptor {
 public:
  explicit PollableDescriptor(LoopCore& loop);
  ~PollableDescriptor();
  PollableDescriptor(const PollableDescriptor&) = delete;
  PollableDescriptor& operator=(const PollableDescriptor&) = delete;

  // Takes ownership of the descriptor. On failure, returns false and leaves it unchanged.
  [[nodiscard]] bool assign(Descriptor& descriptor);
  Descriptor release();
  void close();

  bool is_open() const noexcept { return number() >= 0; }

  int number() const noexcept;

  // Calls `ready` once when the descriptor is ready, never before the function has returned. If the
  // descriptor is closed or released first, `ready` is not called. At most one wait of each kind
  // may be pending.
  void wait_readable(Function<void()> ready);
  void wait_writable(Function<void()> ready);

 private:
  struct Impl;

  std::unique_ptr<Impl> impl_;
};

// A timer that calls a function on an event loop at a given time. Call all methods except the
// constructor on that loop's thread.
class DeadlineTimer {
 public:
  explicit DeadlineTimer(LoopCore& loop);
  ~DeadlineTimer();
  DeadlineTimer(const DeadlineTimer&) = delete;
  DeadlineTimer& operator=(const DeadlineTimer&) = delete;

  // Replaces an earlier deadline, whose function is not called then.
  void set(TimePoint at, Function<void()> due);
  void cancel();

 private:
  struct Impl;

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::net::internal
