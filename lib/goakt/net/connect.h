#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <memory>

namespace goakt::net {

namespace internal {
class Dial;
}

struct ConnectOptions {
  Duration timeout = std::chrono::seconds(5);  // including the TLS handshake
  // Additional time for the handshake, once the peer's kernel has accepted the connection.
  Duration handshake_grace = Duration::zero();
  std::shared_ptr<TlsContext> tls = nullptr;  // null: no encryption
  ConnectionOptions connection = {};
};

// A handle to a call of connect() that is in progress. Destroying the handle cancels the attempt,
// and the callback of connect() is then not called, unless it is already running. Thread-safe.
class GOAKT_INTERNAL_API Connecting {
 public:
  Connecting() = default;
  explicit Connecting(std::shared_ptr<internal::Dial> dial);
  Connecting(Connecting&&) noexcept;
  Connecting& operator=(Connecting&&) noexcept;
  ~Connecting();

  void cancel();

  // Continues the attempt without this object.
  void detach() noexcept { dial_.reset(); }

 private:
  std::shared_ptr<internal::Dial> dial_;
};

// Connects to an endpoint and calls `done` once on the loop's thread, never before connect() has
// returned, with a connection that is ready for Connection::start(). Errors: unreachable,
// request_timeout, permission_denied, connection_lost if the TLS handshake fails,
// system_shutting_down. If the loop has stopped already, `done` is not called. Thread-safe.
[[nodiscard]] GOAKT_INTERNAL_API Connecting connect(const Loop& loop, const Endpoint& to,
                                                    const ConnectOptions& options,
                                                    Function<void(Result<Connection>)> done);

// Tests whether the endpoint accepts a TCP connection, and closes it. Otherwise like connect().
GOAKT_INTERNAL_API void try_connect(const Loop& loop, const Endpoint& to, Duration timeout,
                                    Function<void(Status)> done);

// Returns true if this error of connect() says that no process listens at the endpoint.
GOAKT_INTERNAL_API bool is_refused(const Error& error);

}  // namespace goakt::net
