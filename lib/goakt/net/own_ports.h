#pragma once

#include "goakt/base/formats/host_pattern.h"
#include "goakt/net/endpoint.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// The TCP ports on which this process listens. They trust callers on the same machine, so the HTTP
// client of activities must not be led to them. Thread-safe.
namespace goakt::net {

// A port is never forgotten, because a node listens until it ends.
void note_own_port(const Endpoint& bound);

// The two addresses of a listening port of this process: the address to which it is bound, and the
// address at which other nodes reach it. They differ behind NAT.
struct AdvertisedPort {
  Endpoint bound;
  Endpoint advertised;
};

// Notes where other nodes reach a listener. With `process`, which is the birthdate of the node, the
// listener also gets a name.
void note_advertised_port(const AdvertisedPort& port, std::optional<std::int64_t> process = {});

// Returns the port of this process to which NAT forwards the endpoint, or else the endpoint itself.
// Many routers do not forward a connection back to the machine from which it comes.
Endpoint bypass_nat(const Endpoint& to);

// A listener with a name responds to a connection that begins with these bytes, after the TLS
// handshake, with "ADVERTISED-ENDPOINT BIRTHDATE\n", and closes it. See check_port().
inline constexpr std::string_view kPortQuestion = "goaktd.port\n";

// Returns the response to kPortQuestion, or an empty text if the listener has no name.
std::string own_port_name(const Endpoint& bound);

// Returns true if a connection to that address would arrive at such a port.
bool is_own_port(const IpAddress& address, std::uint16_t port);

}  // namespace goakt::net
