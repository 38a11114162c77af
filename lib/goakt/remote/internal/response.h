#pragma once

#include "goakt/base/result.h"
#include "goakt/remote/duplex/message.h"

#include <string_view>

namespace google::protobuf {
class MessageLite;
}

// With either protocol, a response is a duplex::Message.
namespace goakt::remote {

// Returns the response in a frame of the legacy protocol, with views into it. Errors: those of
// wire::parse_frame.
[[nodiscard]] Result<duplex::Message> response_in_frame(std::string_view frame);

// Returns true if the response is the protobuf message of that type.
inline bool has_type(const duplex::Message& response, std::string_view type) {
  return response.serializer == duplex::Serializer::internal && response.type == type;
}

// Returns the error that the peer responded with, converted by wire::from_remote(), or
// invalid_response if the response is no error.
Error error_in(const duplex::Message& response);

// Returns true if the response says that the peer has no such actor. Its Error does not tell,
// because an actor may return any error.
bool reports_missing_actor(const duplex::Message& response);

// Returns the body of a response of the given type. Errors: that of `received`, or error_in() if
// the type is another one.
[[nodiscard]] Result<std::string_view> response_body(const Result<duplex::Message>& received,
                                                     std::string_view type);

// Parses that body into `response`.
[[nodiscard]] Status read_response(const Result<duplex::Message>& received,
                                   google::protobuf::MessageLite& response);

}  // namespace goakt::remote
