#pragma once

#include "goakt/base/result.h"
#include "goakt/wire/frame.h"

#include <string>
#include <string_view>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::remoting {

// Parses the frame of a response of the given type. The result has views into `bytes`. Errors: the
// error that the peer responded with, converted by wire::from_remote(); invalid_response if the
// type is another one; those of wire::parse_frame.
[[nodiscard]] Result<wire::Frame> parse_response(std::string_view bytes, std::string_view type);

// Returns true if the frame says that the peer has no such actor. The error of parse_response()
// does not tell, because an actor may return any error.
bool reports_missing_actor(std::string_view bytes);

// Parses a received frame into `response`. Errors: that of `received`, those of parse_response().
[[nodiscard]] Status read_response(const Result<std::string>& received,
                                   google::protobuf::MessageLite& response);

}  // namespace goakt::remoting
