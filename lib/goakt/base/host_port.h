#pragma once

#include "goakt/base/export.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// An IPv6 address in network byte order. An IPv4 address has the form ::ffff:10.0.0.4, so that its
// two spellings are equal.
using IpAddress = std::array<std::uint8_t, 16>;

// Parses "10.0.0.4" or "::1", without brackets or a zone.
GOAKT_INTERNAL_API std::optional<IpAddress> parse_ip_address(std::string_view text);

// Return the canonical form of an address (RFC 5952).
std::string format_ipv4(const std::array<std::uint8_t, 4>& address);
std::string format_ipv6(const IpAddress& address);

// A host and a port, as people write network addresses: "10.0.0.4:3322", "localhost:4258",
// "[::1]:4258". The host is a name or an IP address and is not checked any further.
struct HostPort {
  std::string host;  // an IPv6 address is without its brackets
  std::uint16_t port = 0;

  bool operator==(const HostPort&) const = default;
};

// A host and a port that were parsed from a text such as "localhost:4258". Unlike in HostPort, the
// host is a view into that text.
struct HostPortView {
  std::string_view host;
  std::uint16_t port = 0;
};

// Returns nothing if the host is empty, if the port is missing or not a number from 0 to 65535, or
// if an IPv6 address is not in brackets, because its port would be ambiguous.
GOAKT_INTERNAL_API std::optional<HostPortView> split_host_port(std::string_view text);

// As split_host_port(), but gives an IPv6 address its canonical form (RFC 5952). Addresses of nodes
// are compared as texts, and FD00:0::01 must equal fd00::1. Also returns nothing if a host with a
// colon is not an IPv6 address.
GOAKT_INTERNAL_API std::optional<HostPort> parse_host_port(std::string_view text);

// For a HOST:PORT or a URL that was refused: returns what is wrong with its IPv6 address, if
// anything. The advice does not quote the text.
GOAKT_INTERNAL_API std::optional<std::string> ipv6_advice(std::string_view text);

// Returns HOST:PORT with the canonical form of an IPv6 address, and any other text unchanged.
GOAKT_INTERNAL_API std::string canonical_host_port(std::string_view text);

// Returns true for an IPv6 address without brackets and port.
GOAKT_INTERNAL_API bool is_ipv6(std::string_view host);

// Returns true for HOST:PORT whose host is an IPv6 address.
GOAKT_INTERNAL_API bool has_ipv6_host(std::string_view host_port);

// Joins a host and a port; puts an IPv6 address in brackets, as Go's net.JoinHostPort does. The
// port is printed as it is, so that a wrong one from the wire can be shown.
GOAKT_INTERNAL_API std::string join_host_port(std::string_view host, std::int64_t port);

// Returns true if only programs on this machine can connect to the host: "localhost", an address in
// 127.0.0.0/8, or ::1.
GOAKT_INTERNAL_API bool is_loopback(const std::string& host);

// Returns true for 0.0.0.0 and :: in any spelling, which stand for all addresses of a machine.
GOAKT_INTERNAL_API bool is_unspecified(std::string_view host);

// Returns true for the addresses in fe80::/10, with or without a zone, and in 169.254.0.0/16.
GOAKT_INTERNAL_API bool is_link_local(std::string_view host);

}  // namespace goakt
