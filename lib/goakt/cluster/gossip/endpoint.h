#pragma once

#include <compare>
#include <cstdint>
#include <string>

namespace goakt::gossip {

// The address of a member, as it appears on the wire. `ip` has 4 or 16 raw bytes and is compared
// byte by byte: like memberlist, an IPv4 address and its IPv6-mapped form count as different.
struct Endpoint {
  std::string ip;
  std::uint16_t port = 0;

  auto operator<=>(const Endpoint&) const = default;
  bool operator==(const Endpoint&) const = default;
};

}  // namespace goakt::gossip
