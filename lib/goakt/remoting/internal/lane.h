#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/remoting/internal/connection_pool.h"
#include "goakt/remoting/internal/connector.h"
#include "goakt/remoting/internal/duplex_connection.h"

#include <atomic>
#include <memory>
#include <vector>

namespace goakt::remoting {

// Sends the asks, or the other requests, for one peer over a single duplex connection, which it
// opens when needed. Those for a legacy peer are passed to the pool. Thread-safe.
class Lane final : public std::enable_shared_from_this<Lane> {
 public:
  Lane(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
       std::shared_ptr<ConnectionPool> pool);

  // See ConnectionPool::call. Error: also remote_send_backpressure if too many calls wait.
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response);

  void add_stats(ClientStats& sums) const;

  // Rejects calls that have not reached a connection, and closes the connection after those in
  // flight.
  void close();

 private:
  enum class State : std::uint8_t { down, dialing, idle, flushing };

  struct Call {
    net::Bytes frame;
    TimePoint deadline;
    ClientConnection::ResponseHandler on_response;
    std::uint64_t dials = 0;  // that had begun before it was queued
  };

  void call_legacy(Call call);
  // Dials, or passes the queued calls to the connection, unless that is under way.
  void advance();
  void connected(Result<std::shared_ptr<ClientConnection>> made);
  void disconnected();
  void flush(DuplexConnection& connection);
  void watch_deadline(TimePoint deadline) GOAKT_REQUIRES(mutex_);
  // Removes the queued calls for which `has_failed` is true, and passes the error to them.
  template <class Predicate>
  void fail_queued(const Error& why, Predicate has_failed);

  const RemoteAccess runtime_;
  const Traffic traffic_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<ConnectionPool> pool_;
  std::atomic<std::uint64_t> requests_{0};
  std::atomic<std::uint64_t> failed_requests_{0};

  Mutex mutex_;
  State state_ GOAKT_GUARDED_BY(mutex_) = State::down;
  std::shared_ptr<DuplexConnection> connection_ GOAKT_GUARDED_BY(mutex_);  // if idle or flushing
  std::vector<Call> queued_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t dials_ GOAKT_GUARDED_BY(mutex_) = 0;
  TimePoint timer_at_ GOAKT_GUARDED_BY(mutex_) = TimePoint::max();
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remoting
