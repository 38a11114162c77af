#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/server/common/gateway/message_body.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace goakt::server {

// The idempotency key of an HTTP call, together with the caller and, for a retry, the time since
// the first attempt. The key is attached to the message that the call sends. Only durable grains
// accept messages with a key.
struct CallKey {
  std::string text;                    // empty if there is none
  std::chrono::milliseconds age = {};  // of a repetition: the time since the first attempt
  Caller owner = {};                   // who has sent the call, even if it has no key
  HttpRequestId request_id = {};       // of the call, likewise

  // Reads Idempotency-Key and Idempotency-Age. Problem: invalid_argument.
  static OrProblem<CallKey> of(const Request& request);
};

// A message that an HTTP request sends to an actor or a grain on any node. The admin API and the
// API for applications each derive a class from it. The subclass fills in the data members, chooses
// the threads for prepare() and send(), and sends the HTTP response in finish().
class MessageCall : public RemoteAskHandler {
 public:
  // When the call has succeeded.
  enum class Until : std::uint8_t {
    accepted,  // It has been sent as a tell. Requires a handle or a grain.
    handled,   // Its handler has ended, and the changes of a durable grain are committed.
  };

  // Checks the key and parses the message, after which the request's body is no longer used.
  // `kind` is that of the receiver, or null if it is unknown. Problems: idempotency_mismatch,
  // invalid_argument, invalid_message, unhandled_message. After the last two, a port lets a newer
  // member parse the body (converter.h), and calls this again.
  OrProblem<void> prepare(const Kind* kind, ActorSystem& system);
  // Prepares the call with a message that exists already. Problem: invalid_argument.
  OrProblem<void> adopt(Message message, const Kind* kind);
  // Returns the name of the receiver's kind, which only a newer member may have, or an empty text.
  std::string kind_name(const Kind* kind) const;

  // Returns true if the receiver of a prepared call is known to be of a class that defers replies.
  bool may_be_deferred() const { return defers_.value_or(false); }

  // Sends the message of a prepared call. Never blocks.
  static void send(std::unique_ptr<MessageCall> call, ActorSystem& system);

  // Called once, on any thread, and followed by the destruction of the call. The result is the
  // reply, or an Ack if there is none. The status of a problem says what has become of the message
  // (ask_problem.h).
  virtual void finish(OrProblem<Message> result) = 0;

  Ref to;
  MessageBody body;
  CallKey key;
  Until until = Until::handled;
  TimePoint deadline;                // of the handler's end
  bool is_access_unchecked = false;  // see MessageAttributes
  bool wants_reply = true;           // If not, the call does not wait for a reply that is deferred.
  bool is_replayed = false;  // for finish(): the result is that of an earlier call with the key

 private:
  void on_reply(Result<Message> reply) final;

  Message message_;
  std::optional<bool> defers_;  // no value if this node cannot tell
};

}  // namespace goakt::server
