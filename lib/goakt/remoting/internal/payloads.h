#pragma once

#include "goakt/remoting/internal/local_node.h"

#include <string_view>

namespace goakt::remoting {

// The header of a Terminated that has Terminated::moved_to, for which GoAkt's format has no room.
inline constexpr std::string_view kMovedToHeader = "Goaktd-Moved-To";

// Decodes a payload to a message of a user or of the runtime (PoisonPill, Terminated,
// wire::AsyncRequest). Error: invalid_message.
Result<Message> decode(const LocalNode& node, std::string_view payload);

}  // namespace goakt::remoting
