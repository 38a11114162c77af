#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/export.h"

#include <cstdint>
#include <functional>
#include <list>
#include <memory>

namespace goakt {

namespace internal {
struct Admission;
}

// A sender's position in the queue for a full mailbox whose policy is Overflow::block. This header
// is not installed.
//
// The sender passes its reservation to each attempt to deliver a message, and calls request() if
// the mailbox was full. Whenever the receiver frees a place in its mailbox, it reserves that place
// for the sender that has waited longest, whose next attempt then succeeds. One free place thus
// wakes only one sender, and no sender starves.
//
// Use a reservation on one thread at a time.
class GOAKT_INTERNAL_API Reservation {
 public:
  Reservation() = default;
  Reservation(const Reservation&) = delete;
  Reservation& operator=(const Reservation&) = delete;

  ~Reservation() { cancel(); }

  // Takes the reserved place, or else a free one. Returns false if the mailbox is full. `owner` is
  // the actor of the mailbox, or empty if the sender is to wait even while that is suspended.
  bool take(const std::shared_ptr<internal::Admission>& mailbox, const Pid& owner);

  // Calls `wake` once, when a place is reserved or the actor has stopped or been suspended. That
  // happens on any thread, possibly within this call, so `wake` must only schedule the attempt.
  // Requires: take() has just returned false.
  void request(std::function<void()> wake);

  // Withdraws the request, or passes the reserved place on to the next sender.
  void cancel();

 private:
  friend struct internal::Admission;

  enum class State : std::uint8_t { idle, waiting, reserved };

  // Returns true if a place was reserved, which is then the caller's.
  bool withdraw();

  std::shared_ptr<internal::Admission> mailbox_;
  Pid owner_;
  // The queue_lock of the mailbox guards these three.
  State state_ = State::idle;
  std::function<void()> wake_;
  std::list<Reservation*>::iterator position_;
};

}  // namespace goakt
