#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The types that the HTTP clients of the node and of goaktctl have in common.
namespace goakt::http {

// A request for a stream keeps about this much of an error response.
inline constexpr std::size_t kMaxErrorBody = 1024 * 1024;

struct Header {
  std::string name;
  std::string value;
};

// Receives a chunk of a response body. Returns false to end the request.
using Receiver = std::function<bool(std::string_view)>;

// An option of an HTTP request whose response may be a stream. If the response has the given media
// type, the client passes the body to a callback as it arrives.
struct PossibleStream {
  std::string media_type;
  // It gets the body in place of Response::body. Once the stream has begun, the request succeeds,
  // so the receiver must recognize whether it has got all.
  Receiver receive;
  // Maximum time between two chunks.
  std::chrono::milliseconds idle;
};

struct Request {
  std::string method = "GET";
  // Path and query, percent-encoded. They are added to those of the Address.
  std::string target;
  std::vector<Header> headers;
  std::string body;
  std::string content_type;
  std::optional<PossibleStream> stream = {};  // only for goaktctl
};

// Returns false if the text could end its header and begin another.
bool is_header_value(std::string_view text);
// Returns invalid_argument if the server could take a part of the request for something else.
[[nodiscard]] Status check_method_and_headers(const Request& request);

struct GOAKT_INTERNAL_API Response {
  int status = 0;
  std::vector<Header> headers;
  std::string body;

  // Returns the first header with that name, ignoring case, or an empty string.
  std::string_view header(std::string_view name) const;
};

// TLS settings for https.
struct Tls {
  // CA certificates in PEM format. Empty: those of the operating system.
  std::string ca_file = {};
  // The client's certificate and key in PEM format. Empty: none.
  std::string cert_file = {};
  std::string key_file = {};
  // The name that the server's certificate must have. Empty: the host in the address.
  // http::Client does not support it.
  std::string server_name = {};
  // Verifies the server's certificate.
  bool verify = true;
};

struct Timeouts {
  std::chrono::milliseconds connect{5'000};
  // Maximum time for the response. For a stream: maximum time between two chunks of the body.
  std::chrono::milliseconds request{10'000};
  // The interval of TCP keepalive probes, or 0 for none. They end a silent connection that the
  // server has forgotten, or when three in a row get no response. goaktctl sends none.
  std::chrono::seconds keep_alive{0};
};

}  // namespace goakt::http
