#pragma once

#include "goakt/base/formats/host_pattern.h"
#include "goakt/net/endpoint.h"

#include <cstdint>

// The TCP ports on which this process listens. They trust callers on the same machine, so the HTTP
// client of activities must not be led to them. Thread-safe.
namespace goakt::net {

// A port is never forgotten, because a node listens until it ends.
void note_own_port(const Endpoint& bound);

// Notes that NAT forwards `published` to a port of this process.
void note_published_port(const Endpoint& published, const Endpoint& bound);

// Returns the port of this process to which NAT forwards the endpoint, or else the endpoint itself.
// Many routers do not forward a connection back to the machine from which it comes.
Endpoint bypass_nat(const Endpoint& to);

// Returns true if a connection to that address would arrive at such a port.
bool is_own_port(const IpAddress& address, std::uint16_t port);

}  // namespace goakt::net
