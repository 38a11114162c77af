#pragma once

#include "goakt/base/result.h"
#include "goakt/plugin/schema/message_types.h"

#include <cstddef>
#include <string_view>

namespace goakt::schema {

// The maximum number of nested messages in what comes from outside. An application wraps that in
// states, events and other messages, which protobuf can read only up to kMaxMessageDepth.
inline constexpr int kMaxInputDepth = 80;

// Checks only the depth of a serialized message, as far as it is well-formed and its types are
// known. Error: invalid_message.
[[nodiscard]] Status check_wire_depth(const MessageTypes& types,
                                      const google::protobuf::Descriptor& type,
                                      std::string_view bytes);

// Checks a serialized message without creating it, and returns an estimate of the memory that it
// takes when it is parsed and its Anys are unpacked. A valid message has a JSON form that loses
// nothing: all its fields, enumerators and types are known, and its values are in their ranges.
// Error: invalid_message at the first mistake, or as soon as the estimate exceeds `max_size`.
[[nodiscard]] Result<std::size_t> validate_wire(const MessageTypes& types,
                                                const google::protobuf::Descriptor& type,
                                                std::string_view bytes, std::size_t max_size);

}  // namespace goakt::schema
