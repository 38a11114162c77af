#pragma once

#include "goakt/api/exchange.h"
#include "goakt/message/envelope.h"
#include "goakt/plugin/kinds.h"
#include "goakt/schema/message_types.h"

#include <cstdint>
#include <string_view>

// Messages and replies as the bodies of requests and responses.
namespace goakt::api {

// A response has the format of its request.
enum class Format : std::uint8_t {
  wrapped_json,  // {"type": TYPE, "message": MESSAGE}
  bare_json,     // MESSAGE, whose type is in the path
  protobuf,      // the type is in the path, or is a parameter of Content-Type
};

struct Body {
  Format format;
  Message message;
};

// `type` is that of the path, or empty. `receiver` is null if this node does not know the kind.
// Problems: unsupported_media, invalid_argument, invalid_message, unhandled_message.
OrProblem<Body> read_body(const httpd::Request& request, std::string_view type,
                          const Kind* receiver, const schema::MessageTypes& types);

// Problem: actor_error if the reply is no protobuf message.
OrProblem<httpd::Response> write_reply(const Message& reply, Format format,
                                       const schema::MessageTypes& types);

}  // namespace goakt::api
