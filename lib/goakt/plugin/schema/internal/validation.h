#pragma once

#include "goakt/base/result.h"
#include "goakt/plugin/schema/message_types.h"

#include <cstddef>
#include <string_view>

namespace goakt::schema {

// Checks a serialized message without creating it, and returns an estimate of the memory that it
// takes when it is parsed and its Anys are unpacked. A valid message has a JSON form that loses
// nothing: all its fields, enumerators and types are known, and its values are in their ranges.
// Error: invalid_message at the first mistake, or as soon as the estimate exceeds `max_size`.
[[nodiscard]] Result<std::size_t> validate_wire(const MessageTypes& types,
                                                const google::protobuf::Descriptor& type,
                                                std::string_view bytes, std::size_t max_size);

}  // namespace goakt::schema
