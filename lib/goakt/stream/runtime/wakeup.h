#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <coroutine>
#include <cstdint>
#include <functional>
#include <vector>

namespace goakt {

// A handle that signals a Wakeup, which is a one-shot event, and thereby resumes the coroutine that
// awaits that event. Any thread may use the handle, even after the wait has ended.
class GOAKT_API Waker {
 public:
  Waker() = default;

  // Continues the waiting coroutine in a turn of its actor, and never within this call. Has no
  // effect if the wait is over.
  void wake() const;

  // Returns true until the wait is over.
  bool is_waiting() const;

  // Returns false for a waker that belongs to no wait.
  explicit operator bool() const { return origin_ != 0; }

 private:
  friend class Wakeup;

  std::uint64_t origin_ = 0;
};

// A one-shot event that a coroutine awaits, and that any thread can signal. Pass its waker() to
// everything that should end the wait, and then await it: `Status woken = co_await wakeup`. A
// wake() before the co_await is not lost. Error: request_canceled if the actor stops.
class GOAKT_API Wakeup : private internal::PendingReply {
 public:
  // Waits without a limit.
  explicit Wakeup(ReceiveContext& ctx);
  // Also ends, without an error, when the actor's clock reaches the deadline.
  Wakeup(ReceiveContext& ctx, TimePoint deadline);

  // Returns the value with which other code ends this wait.
  Waker waker() const { return waker_; }

  // Implements co_await for a Wakeup. Only the compiler calls its functions.
  struct Awaiter {
    Wakeup* wakeup;  // the awaited object

    // Returns true if the wait has ended already.
    bool await_ready() const noexcept { return wakeup->ready(); }

    // Records the coroutine as one of the waits of its handler.
    void await_suspend(std::coroutine_handle<> waiting) const { wakeup->suspend(waiting); }

    // Returns how the wait has ended.
    Status await_resume() const { return wakeup->outcome(); }
  };

  // Suspends the coroutine until it is woken. Await a Wakeup only once.
  Awaiter operator co_await() noexcept { return Awaiter{this}; }

 private:
  Status outcome();

  Waker waker_;
};

// A list of the coroutines that wait for one condition, much like a condition variable. The list is
// not thread-safe, so protect it with the mutex that protects the condition.
class GOAKT_API WaitList {
 public:
  // Adds a wait. One that ends in another way need not be removed.
  void add(Waker waker);

  // Wakes and removes all waits.
  void wake_all() {
    for (const Waker& waker : wakers_) waker.wake();
    wakers_.clear();
  }

 private:
  std::vector<Waker> wakers_;
};

namespace internal {

// Returns true if the handler's actor is stopping, so that all its waits fail.
GOAKT_API bool is_canceled(ReceiveContext& ctx);

// Returns a function that makes the coroutine handler of `ctx` end with an error instead of its
// result. Any thread may call it, and after the end of the handler it has no effect.
std::function<void(Error)> rejection_at_end(ReceiveContext& ctx);

// Returns true if the calling thread may wait for room, as for Overflow::block of a mailbox.
GOAKT_API bool may_wait_for_room();

}  // namespace internal

}  // namespace goakt
