#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt::http {

// The address of an HTTP server: a Unix socket, or a host and port.
//
// It has its own parser, because that of cpp-httplib rejects most IPv6 addresses and does not
// support Unix sockets.
struct GOAKT_INTERNAL_API Address {
  // Path of the Unix socket. Empty for TCP.
  std::string unix_path;
  std::string host;
  std::uint16_t port = 0;
  bool tls = false;

  bool is_unix() const { return !unix_path.empty(); }

  bool operator==(const Address&) const = default;

  // Parses "unix:///run/goaktd/admin.sock", "http://127.0.0.1:4258" or "https://[::1]:80". The port
  // is required: admin servers do not listen on port 80, so a missing port is a mistake, which
  // would otherwise cause a timeout.
  [[nodiscard]] static Result<Address> parse(std::string_view url);
  // Also accepts HOST:PORT, which gets `default_scheme`: "http" or "https".
  [[nodiscard]] static Result<Address> parse(std::string_view url, std::string_view default_scheme);
  std::string to_string() const;
};

}  // namespace goakt::http
