#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/error.h"
#include "goakt/base/export.h"

#include <utility>

namespace goakt {

class ReceiveContext;

// Holds a received message after its handler has returned, so that the actor can answer an ask
// later, from any thread. Use it in handlers that return void. A coroutine handler does not need
// it, because its message stays valid until the coroutine ends.
//
// If this object is destroyed without a reply, the ask fails with `no_reply`. Durable grains cannot
// hold messages: there the constructor throws an Error.
class GOAKT_API HeldMessage {
 public:
  // Takes the message out of the context. The handler must use neither of the two afterwards.
  explicit HeldMessage(ReceiveContext& ctx);
  HeldMessage(HeldMessage&&) noexcept = default;
  HeldMessage& operator=(HeldMessage&&) = delete;
  ~HeldMessage();

  // Returns the message, which this object owns. Its value may be moved out.
  Message& message() { return message_; }

  // Returns the message for reading.
  const Message& message() const { return message_; }

  // Empty if no actor has sent the message.
  const Pid& sender() const { return sender_; }

  // Returns true if the sender expects a reply: the message is an ask that is still open.
  bool is_open() const;

  // Sends the reply. Returns false if the ask is over or the message is a tell.
  template <class M>
  bool reply(M&& value) {
    return send_reply(internal::to_reply(std::forward<M>(value)));
  }

  // Makes the ask fail with the error. Returns false if the ask is over or the message is a tell.
  bool reject(Error error);

 private:
  bool send_reply(Message reply);

  Pid sender_;
  Message message_;
};

}  // namespace goakt
