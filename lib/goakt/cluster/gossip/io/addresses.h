#pragma once

#include "goakt/cluster/gossip/endpoint.h"
#include "goakt/net/endpoint.h"

#include <optional>
#include <string_view>

// Conversions between the addresses of the protocol, which are raw bytes that peers sent, and those
// of the network layer, which are always valid.
namespace goakt::gossip {

// Returns nothing if `endpoint` does not have 4 or 16 address bytes.
std::optional<net::Endpoint> to_net(const Endpoint& endpoint);
// Converts an IPv4-mapped IPv6 address to 4 bytes, because peers treat the two forms as different
// addresses.
Endpoint from_net(const net::Endpoint& endpoint);
// Parses "10.0.0.4:7946" or "[::1]:7946". Returns an empty endpoint if the text is invalid.
Endpoint from_text(std::string_view text);

}  // namespace goakt::gossip
