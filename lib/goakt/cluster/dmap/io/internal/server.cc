#include "goakt/cluster/dmap/io/internal/server.h"

#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/resp_session.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

namespace goakt::dmap {

using namespace std::chrono_literals;

namespace {

// Connections in addition to the limit, which are in a TLS handshake or are being closed.
constexpr std::size_t kTransientConnections = 256;
constexpr std::size_t kMaxIncompleteBytes = 4 * kMaxRequest;
// Closes connections that send a part of a request, and no more of it for this time.
constexpr Duration kReadTimeout = 10s;
// For a whole request, after its first byte.
constexpr std::int64_t kRequestTimeoutMs = 60'000;
// Closes connections whose peers read nothing of their replies for this time.
constexpr Duration kWriteTimeout = 30s;

net::ConnectionOptions server_connection_options() {
  net::ConnectionOptions options;
  options.read_limit = kMaxRequest;
  options.write_limit = 2 * kMaxRequest;
  options.read_timeout = kReadTimeout;
  options.write_timeout = kWriteTimeout;
  // After an invalid request, unread bytes must not reset the connection before the peer has
  // received the error.
  options.linger = 1s;
  return options;
}

}  // namespace

class Server::ServerConnection final : public net::ConnectionHandler {
 public:
  ServerConnection(Server& server, Connections::iterator position, net::Connection connection)
      : server_(server), position_(position), connection_(std::move(connection)) {}

  void serve(Member& member) {
    session_.emplace(
        member, [this](std::string_view bytes) { send(bytes); }, [this] { continue_reading(); });
    connection_.resume();
  }

  net::Connection& connection() { return connection_; }

  std::size_t incomplete_bytes() const { return incomplete_bytes_; }

  std::size_t on_data(std::string_view bytes) override {
    // The connection is read from the start, because members check the port before this one joins.
    if (!session_) {
      connection_.pause();
      return 0;
    }
    server_.connections_.splice(server_.connections_.end(), server_.connections_, position_);
    std::size_t consumed = 0;
    while (consumed < bytes.size() && !connection_.is_congested()) {
      const auto size = session_->receive(bytes.substr(consumed));
      if (size == 0) break;
      consumed += size;
    }
    if (session_->is_finished())
      connection_.close();
    else if (session_->is_blocked() || connection_.is_congested())
      connection_.pause();
    check_incomplete_request(bytes.size() - consumed, consumed > 0);
    return consumed;
  }

  void on_drained() override { continue_reading(); }

  void on_close(Status) override {
    server_.incomplete_bytes_ -= incomplete_bytes_;
    server_.connections_.erase(position_);
  }

 private:
  void send(std::string_view bytes) {
    if (!connection_.send(bytes)) connection_.abort();
  }

  void continue_reading() {
    if (!session_->is_blocked() && !connection_.is_congested()) connection_.resume();
  }

  void check_incomplete_request(std::size_t bytes, bool is_new) {
    server_.incomplete_bytes_ += bytes - incomplete_bytes_;
    incomplete_bytes_ = bytes;
    if (bytes == 0 || connection_.is_paused()) {
      incomplete_since_ms_ = 0;
      return;
    }
    const auto now = SystemClock::instance().coarse_ms();
    if (is_new || incomplete_since_ms_ == 0) incomplete_since_ms_ = now;
    if (now - incomplete_since_ms_ > kRequestTimeoutMs) connection_.abort();
    server_.limit_incomplete_requests();
  }

  Server& server_;
  const Connections::iterator position_;
  net::Connection connection_;
  std::optional<Session> session_;
  std::size_t incomplete_bytes_ = 0;
  std::int64_t incomplete_since_ms_ = 0;  // 0: no incomplete request
};

Status Server::open(const net::Endpoint& bind, std::shared_ptr<net::TlsContext> tls) {
  net::ListenOptions options;
  options.endpoint = bind;
  options.max_connections = max_connections_ + kTransientConnections;
  options.tls = std::move(tls);
  options.connection = server_connection_options();
  GOAKT_TRY(
      auto listener,
      net::Listener::open(loop_, options, [this](net::Connection connection, const net::Loop&) {
        accept(std::move(connection));
      }));
  listener_.emplace(std::move(listener));
  return {};
}

void Server::serve(Member& member) {
  member_ = &member;
  for (const auto& connection : connections_) connection->serve(member);
}

void Server::accept(net::Connection connection) {
  if (at_limit(Limit::map_connections, connections_.size() >= max_connections_)) {
    // It stays in the list until it has been closed, and must not be selected again.
    connections_.splice(connections_.end(), connections_, connections_.begin());
    connections_.back()->connection().abort();
  }
  const auto position = connections_.emplace(connections_.end());
  *position = std::make_shared<ServerConnection>(*this, position, std::move(connection));
  if (member_ != nullptr) (*position)->serve(*member_);
  (*position)->connection().start(*position);
}

void Server::limit_incomplete_requests() {
  if (!at_limit(Limit::map_incomplete_requests, incomplete_bytes_ > kMaxIncompleteBytes)) return;
  const auto largest = std::max_element(
      connections_.begin(), connections_.end(),
      [](const auto& a, const auto& b) { return a->incomplete_bytes() < b->incomplete_bytes(); });
  (*largest)->connection().abort();
}

void Server::close() {
  if (listener_) listener_->close();
  for (const auto& connection : connections_) connection->connection().abort();
}

}  // namespace goakt::dmap
