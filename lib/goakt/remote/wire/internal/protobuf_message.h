#pragma once

#include "goakt/actor/message/envelope.h"

#include <google/protobuf/message.h>

#include <optional>
#include <string_view>

namespace goakt::wire::internal {

// Parses a message of a protobuf type. If no actor of this process handles the type, the bytes are
// validated and kept as an UnknownMessage. Returns nullopt if the process does not know the type or
// if the bytes are invalid.
std::optional<Message> protobuf_message(std::string_view type_name, std::string_view bytes);

}  // namespace goakt::wire::internal
