#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <cstddef>
#include <functional>
#include <memory>

namespace goakt::net {

class ServerSocket;

namespace internal {
class ListenerCore;
}

struct ListenOptions {
  Endpoint endpoint = Endpoint::loopback();  // port 0: the kernel chooses
  bool reuse_port = false;
  int backlog = 1024;
  // The maximum number of open connections, including those in a TLS handshake. It is lowered to
  // connection_limit(), unless accept_before_handshake leaves that to the server.
  std::size_t max_connections = 65536;
  std::shared_ptr<TlsContext> tls = nullptr;  // null: no encryption
  ConnectionOptions connection = {};
  // Passes connections to Accept before their TLS handshake, for a server that decides itself which
  // connections to give up. A failed handshake is then reported by ConnectionHandler::on_close.
  bool accept_before_handshake = false;
};

// Returns how many of the wanted connections one listener may have: 60 % of the limit on open
// files. All listeners together have 75 %, so that outbound connections and files have the rest.
GOAKT_INTERNAL_API std::size_t connection_limit(std::size_t wanted);

// Accepts connections on a socket. If the process has no descriptors or memory left, it retries
// after increasing delays of 5 ms to 1 s. Only close() and the end of its event loop stop it.
//
// A connection is called silent until it has finished its TLS handshake or, without TLS, has sent a
// byte. When a connection limit is reached, the oldest silent connection is closed to make room for
// a new one. However, if only a few connections are silent, they are probably ordinary clients that
// have just connected. They then stay open, and new clients wait in the kernel's backlog.
//
// This class is a move-only handle. Thread-safe.
class GOAKT_INTERNAL_API Listener {
 public:
  // Gets each connection, ready for Connection::start(), on the thread of its loop. Several loops
  // may call at the same time.
  using Accept = std::function<void(Connection connection, const Loop& loop)>;
  // Gets failed TLS handshakes, and the first of consecutive errors of accepting, on the thread of
  // any loop.
  using Failure = std::function<void(const Error& error)>;

  // Gives each connection a new loop of the group. Errors:
  // address_in_use, permission_denied, invalid_argument if the address is not local,
  // system_shutting_down.
  [[nodiscard]] static Result<Listener> open(const LoopGroup& loops, const ListenOptions& options,
                                             Accept accept, Failure failure = {});
  // The same with a duplicate of a socket that listens already, which replaces the options
  // endpoint, reuse_port and backlog. Errors: internal, system_shutting_down.
  [[nodiscard]] static Result<Listener> open(const LoopGroup& loops, const ServerSocket& socket,
                                             const ListenOptions& options, Accept accept,
                                             Failure failure = {});
  // Runs the listener and all its connections on one loop.
  [[nodiscard]] static Result<Listener> open(const Loop& loop, const ListenOptions& options,
                                             Accept accept, Failure failure = {});

  Listener(Listener&&) noexcept;
  Listener& operator=(Listener&&) noexcept;
  ~Listener();

  // The bound endpoint, with the actual port. Remains valid after close().
  const Endpoint& local() const noexcept;
  // The loop that accepts.
  Loop loop() const;
  // The number of accepted connections that are still open.
  std::size_t connections() const noexcept;
  // Stops accepting and frees the port shortly after. Open connections are not affected.
  void close();
  // Accepts the connections in the kernel's backlog, which close() would reset, and refuses later
  // ones. When it returns, they have been posted to their loops. Call on loop().
  void accept_rest_and_close();

 private:
  explicit Listener(std::shared_ptr<internal::ListenerCore> core);

  [[nodiscard]] static Result<Listener> begin(std::shared_ptr<internal::ListenerCore> core);

  std::shared_ptr<internal::ListenerCore> core_;
};

}  // namespace goakt::net
