#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/address.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::http {

struct Header {
  std::string name;
  std::string value;
};

// Receives a chunk of a response body. Returns false to end the request.
using Receiver = std::function<bool(std::string_view)>;

// For a request whose response is a stream only if it has a certain media type.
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
  // Path and query, percent-encoded.
  std::string target;
  std::vector<Header> headers;
  std::string body;
  std::string content_type;
  std::optional<PossibleStream> stream = {};  // for Client::send()
};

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
  std::string server_name = {};
  // Verifies the server's certificate.
  bool verify = true;
};

// An HTTP client with one persistent connection to one server. It sends one request at a time and
// is not thread-safe. The program must ignore SIGPIPE.
//
// Errors: `unreachable` (cannot connect, or the server's certificate is not trusted),
// `connection_lost` and `request_timeout` (it is unknown whether the server has processed the
// request), `permission_denied` (the server has rejected the client's certificate),
// `invalid_argument` (a file of `Tls` cannot be read).
class GOAKT_INTERNAL_API Client {
 public:
  struct Timeouts {
    std::chrono::milliseconds connect{5'000};
    // Maximum time for the response. For a stream: maximum time between two chunks of the body.
    std::chrono::milliseconds request{10'000};
    // The interval of TCP keepalive probes, or 0 for none. They end a silent connection that the
    // server has forgotten, or when three in a row get no response.
    std::chrono::seconds keep_alive{0};
  };

  using Receiver = http::Receiver;

  Client(Address address, Timeouts timeouts, const Tls& tls = {});
  Client(Client&&) noexcept;
  Client& operator=(Client&&) noexcept;
  ~Client();

  [[nodiscard]] Result<Response> send(const Request& request);
  // Passes the body of a successful response to `receive` as it arrives. The body of an error
  // response is part of the result. Succeeds if `receive` ends the request.
  [[nodiscard]] Result<Response> stream(const Request& request, const Receiver& receive);

  // Replaces the time that a connection and its TLS handshake may take.
  void set_connect_timeout(std::chrono::milliseconds timeout);

  // Ends the request that another thread is sending, with `connection_lost`. Has no effect if there
  // is none. Thread-safe.
  void cancel();

  const Address& address() const { return address_; }

 private:
  struct Connection;

  [[nodiscard]] Result<Response> run(const Request& request, const Receiver* receive);

  Address address_;
  Timeouts timeouts_;
  std::unique_ptr<Connection> connection_;
};

// Returns an error of Client for the log of a node. The hints of the original ones name flags of
// goaktctl.
GOAKT_INTERNAL_API Error with_node_hint(const Error& error);

// Percent-encodes a path segment or a query value.
GOAKT_INTERNAL_API std::string encode(std::string_view text);

}  // namespace goakt::http
