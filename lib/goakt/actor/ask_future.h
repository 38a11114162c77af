#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <memory>
#include <string>

namespace goakt {

class ActorSystem;

namespace internal {
struct ReplySlot;
class System;
}  // namespace internal

// An ask whose reply is fetched later, so that one thread can have many asks open. For the admin
// API, the cluster and the test kit; this header is not installed. All messages of the thread,
// tells and asks, arrive in the order in which it sent them. Use a future on one thread at a time.
// Destroying it ends the ask: its message is dropped unless a handler has begun.
class GOAKT_INTERNAL_API AskFuture {
 public:
  // Sends the message. Errors: those of ActorSystem::ask that occur before the reply. For a grain,
  // get() returns all but those of a system that does not run.
  [[nodiscard]] static Result<AskFuture> ask(const ActorSystem& system, RefView to, Message message,
                                             std::chrono::nanoseconds timeout);
  // The same in the system of the handle.
  [[nodiscard]] static Result<AskFuture> ask(const Pid& to, Message message,
                                             std::chrono::nanoseconds timeout);

  // Returns true if get() would not block.
  bool ready() const;
  // Blocks until the reply, an error, or `timeout` after ask(). Call it once only. Errors: as
  // Pid::ask.
  [[nodiscard]] Result<Message> get();

 private:
  AskFuture(internal::System& system, internal::ReplySlot& slot, RefView to, std::string type,
            std::chrono::nanoseconds timeout);

  struct GOAKT_INTERNAL_API DropSlot {
    void operator()(internal::ReplySlot* slot) const noexcept;
  };

  internal::System* system_;
  std::unique_ptr<internal::ReplySlot, DropSlot> slot_;
  Ref to_;
  std::string type_;
  std::chrono::nanoseconds timeout_;
  TimePoint deadline_;
};

}  // namespace goakt
