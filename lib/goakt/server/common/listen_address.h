#pragma once

#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/server_socket.h"

#include <string>

namespace goakt::server {

// Parses the TCP address of a listener: "127.0.0.1:4258", "[::1]:4258" or "localhost:4258". Error:
// invalid_argument, for example for a host name.
[[nodiscard]] Result<net::Endpoint> parse_listen_address(const std::string& text);

// The default path of the unix socket: in systemd's runtime directory, in /run/goaktd for root, in
// the user's runtime directory, or else in a private directory in /tmp.
std::string default_socket_path();

// Creates the unix socket, and its directory if necessary.
[[nodiscard]] Result<net::ServerSocket> listen_on_path(const std::string& path);

}  // namespace goakt::server
