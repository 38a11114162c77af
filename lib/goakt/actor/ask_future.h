#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/message/envelope.h"

#include <chrono>
#include <string>

namespace goakt {

class ActorSystem;

namespace internal {
struct ReplySlot;
}

// An ask whose reply is fetched later, so that one thread can have many asks open. For threads
// outside the runtime. All messages of the thread, tells and asks, arrive in the order in which it
// sent them. Use a future on one thread at a time. Destroying it ends the ask: its message is
// dropped unless a handler has begun.
class GOAKT_API AskFuture {
 public:
  // Sends the message. Errors: those of Pid::ask that occur before the reply.
  [[nodiscard]] static Result<AskFuture> ask(const Pid& to, Message message,
                                             std::chrono::nanoseconds timeout);
  // Sends the message to a grain on any node. get() returns the errors of its activation.
  [[nodiscard]] static Result<AskFuture> ask(const ActorSystem& system, const GrainId& to,
                                             Message message, std::chrono::nanoseconds timeout);
  AskFuture(AskFuture&& other) noexcept;
  AskFuture& operator=(AskFuture&& other) noexcept;
  ~AskFuture();

  // Returns true if get() would not block.
  bool ready() const;
  // Blocks until the reply, an error, or `timeout` after ask(). Call it once only. Errors: as
  // Pid::ask.
  [[nodiscard]] Result<Message> get();

 private:
  AskFuture(internal::ReplySlot& slot, const Pid& to, std::string type,
            std::chrono::nanoseconds timeout);

  // Makes an ask of the message, without sending it.
  static Result<AskFuture> open(const Pid& to, Message& message, std::chrono::nanoseconds timeout);
  void drop() noexcept;

  internal::ReplySlot* slot_;
  Pid to_;             // for a grain, any actor of the system
  std::string grain_;  // its path, or empty
  std::string type_;
  std::chrono::nanoseconds timeout_;
  TimePoint deadline_;
};

}  // namespace goakt
