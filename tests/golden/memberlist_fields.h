#pragma once

#include "goakt/cluster/gossip/messages.h"
#include "tests/golden/golden.h"

#include <optional>
#include <string>
#include <string_view>

// Converts messages to and from the notation of the vectors.
namespace golden {

// Returns the type with a name like "ping" or "alive", or nothing for other names.
std::optional<goakt::gossip::Kind> kind_named(std::string_view name);

// Decodes a message body. Returns nothing if it is invalid.
std::optional<Json> fields_of(goakt::gossip::Kind kind, std::string_view body);
// Encodes a message with its type byte.
std::string message_of(goakt::gossip::Kind kind, const Json& fields);

Json fields_of(const goakt::gossip::PushPullNode& node);
goakt::gossip::PushPullNode node_of(const Json& fields);
goakt::gossip::PushPull push_pull_of(const Json& message);

}  // namespace golden
