#include "goakt/net/http/server/server.h"

#include "goakt/base/async/completion.h"
#include "goakt/net/http/server/internal/http_session.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"
#include "goakt/net/reactor.h"

#include <limits>
#include <mutex>
#include <optional>

namespace goakt::http::server {

using internal::Session;

namespace {

// For a client that is connected when the server stops to send its request.
constexpr std::chrono::milliseconds kLastRequestTimeout{200};
constexpr std::chrono::milliseconds kStopCheckInterval{5};

net::ListenOptions listen_options(const ServerOptions& options) {
  net::ListenOptions listen;
  // The session table limits the connections, including those that never finish a TLS handshake.
  listen.max_connections = std::numeric_limits<std::size_t>::max();
  listen.accept_before_handshake = true;
  listen.backlog = net::ServerSocket::kBacklog;
  listen.tls = options.tls;
  net::ConnectionOptions& connection = listen.connection;
  // This also limits the pipelined requests that are stored, and the chunks that one turn parses.
  connection.read_limit = 16 << 10;
  connection.low_watermark = 0;
  connection.high_watermark = 64 << 10;
  connection.write_limit = std::numeric_limits<std::size_t>::max();
  connection.write_timeout = options.limits.write;
  connection.handshake_timeout = options.limits.request;
  connection.close_timeout = options.limits.request;
  // Many clients read the refusal of a request only after they have sent its whole body.
  connection.linger = options.limits.request;
  return listen;
}

}  // namespace

struct Server::Impl {
  Impl(net::ServerSocket listening, ServerOptions options, Admit admit)
      : socket(std::move(listening)),
        shared{std::move(options), std::move(admit)},
        loops(shared.options.reactor) {
    if (shared.options.is_costly)
      shared.costly_heads.emplace(net::ReactorOptions{.name = "goakt-admission"});
  }

  void stop() {
    if (listener) {
      listener->loop().post([this] { begin_drain(); });
      static_cast<void>(drained.wait());
    }
    loops.stop();
    // Afterwards, because it then skips the heads that still wait.
    if (shared.costly_heads) shared.costly_heads->stop();
  }

  // These two run on the listener's loop.
  void begin_drain() {
    // A client cannot tell whether a request on a reset connection was executed, but it can take a
    // refused one to another node.
    listener->accept_rest_and_close();
    // A session that becomes busy later sees this flag itself.
    shared.is_stopping = true;
    for (const auto& busy : shared.table.busy())
      busy->post([](Session& session) {
        session.restore_write_timeout();
        if (session.state() == Session::State::streaming) session.cancel_stream();
      });
    drain_timer.emplace(listener->loop());
    drain(SystemClock::instance().now());
  }

  void drain(TimePoint begin) {
    const Duration waited = SystemClock::instance().now() - begin;
    const bool is_late = waited >= kLastRequestTimeout;
    // The listener also counts the connections that have not reached the table yet.
    if (listener->connections() == 0 || (is_late && waited >= shared.options.limits.stop))
      return static_cast<void>(drained.finish({}));
    if (is_late)
      for (const auto& waiting : shared.table.waiting())
        waiting->post([](Session& session) {
          session.restore_write_timeout();
          if (session.is_waiting() && !session.has_unsent()) session.drop();
        });
    drain_timer->start(kStopCheckInterval, [this, begin] { drain(begin); });
  }

  const net::ServerSocket socket;
  internal::Shared shared;
  net::LoopGroup loops;
  std::optional<net::Listener> listener;
  std::once_flag once;
  std::optional<net::Timer> drain_timer;
  Completion<> drained;
};

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Server::~Server() {
  stop();
}

Result<std::unique_ptr<Server>> Server::start(net::ServerSocket socket, ServerOptions options,
                                              Admit admit) {
  if (!options.reactor) options.reactor = std::make_shared<net::Reactor>();
  options.limits.connections = net::connection_limit(options.limits.connections);
  std::unique_ptr<Server> server(
      new Server(std::make_unique<Impl>(std::move(socket), std::move(options), std::move(admit))));
  Impl& impl = *server->impl_;
  const auto accept = [&impl](net::Connection connection, const net::Loop&) {
    std::make_shared<Session>(impl.shared, std::move(connection))->start();
  };
  GOAKT_TRY(impl.listener, net::Listener::open(impl.loops, impl.socket,
                                               listen_options(impl.shared.options), accept));
  return server;
}

void Server::stop() {
  std::call_once(impl_->once, [this] { impl_->stop(); });
}

const net::ServerSocket& Server::socket() const {
  return impl_->socket;
}

std::string Server::url() const {
  if (socket().is_unix()) return "unix://" + socket().path();
  return (impl_->shared.options.tls ? "https://" : "http://") + socket().local().to_string();
}

std::size_t Server::connections() const {
  return impl_->shared.table.size();
}

}  // namespace goakt::http::server
