#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <cstdint>

namespace goakt {
class ActorSystem;
}

// The reply of a handler that returns a stream is a reference to that stream. Both ports send its
// elements in place of the reference. No function blocks.
namespace goakt::server {

// The JSON format in which the elements of a stream are sent to an HTTP client, when an actor has
// replied to that client's ask with a stream.
struct ElementFormat {
  enum class Shape : std::uint8_t {
    bare,     // MESSAGE
    wrapped,  // {"type": TYPE, "message": MESSAGE}
    raw,      // {"type": TYPE, "raw": BASE64}
  };

  Shape shape = Shape::wrapped;
  JsonStyle style = {};
  bool always_events = false;  // server-sent events, whatever the request accepts
};

// Returns true if the reply is the reference to a stream.
bool has_stream(const Message& reply);

// Cancels the stream of a reply that is not passed on. Has no effect on any other reply.
void discard_stream(const Message& reply, ActorSystem& system);

// Returns a response whose body has the elements of the reply's stream, and then an object of the
// type "end", with the reason "completed" or "failed". The stream is read only as fast as the
// client reads, and is cancelled when the body ends for another reason. Requires has_stream().
// Problem: node_timeout if none of the `streams` is free, because the message has been handled.
OrProblem<Response> respond_with_stream(const Message& reply, const Request& request,
                                        CallerQuota& streams, ElementFormat format,
                                        Converter converter, ActorSystem& system);

}  // namespace goakt::server
