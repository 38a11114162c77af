#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/address.h"
#include "goakt/net/http/client/message.h"
#include "goakt/net/http/client/proxy.h"

#include <chrono>
#include <memory>

namespace goakt::http {

// A blocking HTTP client for one server that the node itself needs, such as etcd or a collector of
// traces. It runs libcurl on the calling thread and shares nothing with other clients, so that, for
// example, no other request can delay the renewal of a lease in etcd.
//
// The connection is persistent. For each new connection, the host name is resolved and the
// certificate files are read again. Only cancel() is thread-safe. The program must ignore SIGPIPE.
//
// Errors: `unreachable` (the request was not sent), `connection_lost` and `request_timeout` (it is
// unknown whether the server has processed the request), `permission_denied` (the server has
// rejected the client's certificate), `invalid_argument` (a header is not valid, or a certificate
// file cannot be read).
class GOAKT_INTERNAL_API Client {
 public:
  Client(Address address, Timeouts timeouts, Tls tls = {}, Proxy proxy = {});
  ~Client();

  [[nodiscard]] Result<Response> send(const Request& request) { return stream(request, nullptr); }

  // Passes the body of a successful response to `receive` as it arrives. The body of an error
  // response is part of the result. Succeeds if `receive` ends the request.
  [[nodiscard]] Result<Response> stream(const Request& request, const Receiver& receive);

  // Replaces the time that a connection and its TLS handshake may take.
  void set_connect_timeout(std::chrono::milliseconds timeout) { timeouts_.connect = timeout; }

  // Lets the current request and all later ones fail.
  void cancel();

 private:
  class Call;
  class Multi;

  const Address address_;
  Timeouts timeouts_;
  const Tls tls_;
  const Proxy proxy_;
  const std::unique_ptr<Multi> multi_;
};

}  // namespace goakt::http
