#pragma once

#include "goakt/message/envelope.h"

#include <optional>
#include <string>

namespace goakt::internal {

// Returns an encoding that is the same for equal messages, or no value if the type has no
// WireCodec. The ordinary encoding has the entries of a map in any order.
std::optional<std::string> deterministic_bytes(const Envelope& message);

}  // namespace goakt::internal
