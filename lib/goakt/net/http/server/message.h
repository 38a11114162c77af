#pragma once

#include "goakt/base/clock.h"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::http::server {

// An HTTP request that the server has received. Its target is not yet percent-decoded.
struct GOAKT_INTERNAL_API Request {
  std::string method;
  std::string target;     // the path with the query, not decoded
  std::string fields;     // a line "name:value\n" for each header, with the name in lower case
  std::string body;       // without the chunks' headers
  bool has_body = false;  // the head announces a length other than 0, or chunks
  bool is_http_1_0 = false;
  bool keep_alive = true;
  std::string peer;         // "uid=1000" on a unix socket, otherwise the IP address
  std::string certificate;  // subject of the verified client certificate, "CN=alice,O=ops"
  WallTime certificate_expiry = WallTime::max();

  // The parts of the target before and after "?", not decoded.
  std::string_view path() const;
  std::string_view query() const;
  // The value of the first header with this name in lower case, or an empty text.
  std::string_view header(std::string_view name) const;
  std::size_t count(std::string_view name) const;
};

// Describes why the server cannot parse an HTTP request, and which status it responds with. The
// server then closes the connection, because it cannot tell where the next request begins.
struct InvalidRequest {
  int status;  // 400, 413, 414 or 431
  std::string reason;
  std::string origin = {};   // the header Origin, if the server has read that far
  std::size_t max_body = 0;  // the limit that applied to its body
};

// An HTTP response. The server adds the headers Date, Connection, and Content-Length or
// Transfer-Encoding, and omits the body if the method is HEAD.
struct GOAKT_INTERNAL_API Response {
  // The size in bytes that no head exceeds. A proxy has a small buffer for the head, and takes a
  // server that overflows it out of service for all clients.
  static constexpr std::size_t kMaxHead = 2048;

  int status = 200;
  std::string body = {};
  std::string fields = {};  // written by add_header()
  // Of the quotas against which the response counts. The connection keeps them until all but its
  // last 64 KiB have been sent. Without any, a client that reads slowly may be replaced like an
  // idle one, so none can hold connections that no quota counts.
  std::vector<std::shared_ptr<void>> shares = {};

  // The value may come from a client: its control characters become spaces, and the header is left
  // out if the head has no room for it. So add the indispensable headers first.
  void add_header(std::string_view name, std::string_view value);
};

}  // namespace goakt::http::server
