#pragma once

#include "goakt/cluster/discovery/provider.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::discovery {

// The broadcast with which a node of GoAkt announces itself: goakt-v1|SYSTEM|HOST:PORT.
std::string encode_broadcast(const Self& node);
// Returns nothing if the bytes are something else.
std::optional<Self> decode_broadcast(std::string_view bytes);

}  // namespace goakt::discovery
