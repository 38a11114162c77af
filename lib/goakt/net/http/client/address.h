#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt::http {

// The parsed URL of an HTTP server, as given in a setting or a command-line flag. It names either a
// Unix socket, or a host and port with an optional path and query.
struct GOAKT_INTERNAL_API Address {
  // Path of the Unix socket. Empty for TCP.
  std::string unix_path;
  std::string host;
  std::uint16_t port = 0;
  bool tls = false;
  std::string path = {};   // empty, or beginning with a slash
  std::string query = {};  // without the question mark

  bool is_unix() const { return !unix_path.empty(); }

  bool operator==(const Address&) const = default;

  // Parses "unix:///run/goaktd/admin.sock", "http://[::1]:4258" or "https://example.org/goakt?a=b".
  // Error: invalid_argument.
  [[nodiscard]] static Result<Address> parse(std::string_view url);
  // Also accepts HOST:PORT, which needs its port and gets `default_scheme`: "http" or "https".
  [[nodiscard]] static Result<Address> parse(std::string_view url, std::string_view default_scheme);

  // Returns the value of the Host header.
  std::string authority() const;
  // Returns the target of a request for a resource below this URL, or for the URL itself if
  // `resource` is empty. With "https://host/a?b", "/c?d" becomes "/a/c?d&b".
  std::string target(std::string_view resource = {}) const;
  // Returns the URL for messages. The query is left out, because it may contain a token.
  std::string to_string() const;
};

}  // namespace goakt::http
