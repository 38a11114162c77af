#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/internal/legacy_connection.h"
#include "goakt/remoting/transport.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace goakt::remoting {

// Legacy connections to one node for requests that wait for a response of their own. Each request
// has a connection to itself until the response arrives: an idle one, or a new one. Thread-safe.
class ConnectionPool final : public std::enable_shared_from_this<ConnectionPool> {
 public:
  ConnectionPool(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                 const ClientOptions& options, std::string host, std::uint16_t port);

  // Sends the request and passes its response to `on_response`, usually on the connection's thread,
  // which must not block. Errors: those of Dialer::dial and ClientConnection::send;
  // request_timeout if the deadline passes during the dial; remoting_disabled after close().
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response);

  void add_stats(ClientStats& sums);

  // Closes the connections that have no request.
  void close_idle();
  // Rejects further requests and closes idle connections at once, the others after their response.
  void close();

 private:
  struct IdleConnection {
    std::shared_ptr<LegacyConnection> connection;
    TimePoint since;
  };

  std::shared_ptr<LegacyConnection> take_idle();
  void keep_idle(std::shared_ptr<LegacyConnection> connection);

  const RemoteAccess runtime_;
  const std::shared_ptr<Dialer> dialer_;
  const std::size_t max_idle_;
  const Duration idle_timeout_;
  const std::string host_;
  const std::uint16_t port_;
  std::atomic<std::uint64_t> failed_requests_{0};

  Mutex mutex_;
  std::uint64_t requests_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<IdleConnection> idle_ GOAKT_GUARDED_BY(mutex_);  // the most recently used last
};

}  // namespace goakt::remoting
