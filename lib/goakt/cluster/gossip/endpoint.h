#pragma once

#include <compare>
#include <cstdint>
#include <string>

namespace goakt::gossip {

// The IP address and port of a member, as they appear in gossip messages. `ip` has 4 or 16 raw
// bytes and is compared byte by byte. An IPv4 address and its IPv6-mapped form therefore count as
// different, as they do in HashiCorp's memberlist.
struct Endpoint {
  std::string ip;
  std::uint16_t port = 0;

  auto operator<=>(const Endpoint&) const = default;
  bool operator==(const Endpoint&) const = default;
};

}  // namespace goakt::gossip
