#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/address.h"
#include "goakt/net/http/client/message.h"

#include <chrono>
#include <memory>

namespace goakt::admin {

// A persistent HTTP connection from goaktctl to one node. It uses cpp-httplib, because loading
// libcurl and its 30 libraries would make a short command 50% slower. It sends one request at a
// time and is not thread-safe. The program must ignore SIGPIPE.
//
// Errors: `unreachable` (cannot connect, or the server's certificate is not trusted),
// `connection_lost` and `request_timeout` (it is unknown whether the server has processed the
// request), `permission_denied` (the server has rejected the client's certificate),
// `invalid_argument` (a file of `Tls` cannot be read).
class GOAKT_INTERNAL_API HttpConnection {
 public:
  HttpConnection(http::Address address, http::Timeouts timeouts, const http::Tls& tls = {});
  HttpConnection(HttpConnection&&) noexcept;
  HttpConnection& operator=(HttpConnection&&) noexcept;
  ~HttpConnection();

  [[nodiscard]] Result<http::Response> send(const http::Request& request);
  // Passes the body of a successful response to `receive` as it arrives. The body of an error
  // response is part of the result. Succeeds if `receive` ends the request.
  [[nodiscard]] Result<http::Response> stream(const http::Request& request,
                                              const http::Receiver& receive);

  // Replaces the time that a connection and its TLS handshake may take.
  void set_connect_timeout(std::chrono::milliseconds timeout);

  const http::Address& address() const { return address_; }

 private:
  struct Impl;

  [[nodiscard]] Result<http::Response> run(const http::Request& request,
                                           const http::Receiver* receive);

  http::Address address_;
  http::Timeouts timeouts_;
  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::admin
