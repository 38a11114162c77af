#pragma once

#include "goakt/actor/message/envelope.h"

#include <optional>
#include <string>

namespace google::protobuf {
class Message;
}

namespace goakt::internal {

// Returns an encoding that is the same for equal messages, or no value if the type has no
// WireCodec. The ordinary encoding has the entries of a map in any order.
std::optional<std::string> deterministic_bytes(const Envelope& message);
// The same for a protobuf message.
std::string deterministic_bytes(const google::protobuf::Message& message);

// Like deterministic_bytes(), for which the content of an Any is a string of bytes. This function
// also encodes that content again, at any depth, if its type is compiled in. It copies the message.
// Returns nothing if the message has no Any.
std::optional<std::string> canonical_bytes(const Envelope& message);

// Returns the first of canonical_bytes(), deterministic_bytes() and the ordinary encoding that the
// message has. Requires that it can be serialized.
std::string comparable_bytes(const Message& message);

}  // namespace goakt::internal
