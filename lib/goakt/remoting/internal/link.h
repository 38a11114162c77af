#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/internal/client_connection.h"
#include "goakt/remoting/internal/connection_pool.h"
#include "goakt/remoting/internal/connector.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace goakt::remoting {

// One connection to a peer, for one kind of traffic. The link dials when it has work, dials less
// often while that fails, and closes the connection when it is idle. A legacy peer has a connection
// only for tells; other calls to it are passed to the pool. Thread-safe.
//
//   down ──> dialing ──> flushing <──> ready
//
// Each state leads back to `down` when the dial fails or the connection ends.
class Link final : public std::enable_shared_from_this<Link> {
 public:
  // Gets the connection, on its thread, or the reason why there is none, on any thread.
  using Task = net::Function<void(Result<ClientConnection*>)>;

  // The peers that understand a request. Others do not get it; the error is kNotGoaktd.
  enum class Audience : std::uint8_t { any, goaktd };
  static constexpr ErrorCode kNotGoaktd = ErrorCode::method_call_not_allowed;

  Link(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
       std::shared_ptr<ConnectionPool> pool);

  // See ConnectionPool::call. Error: also remote_send_backpressure if too many calls wait.
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response,
            Audience audience = Audience::any);
  // Ends a call that has not reached a connection, and counts it as failed.
  void fail_call(ClientConnection::ResponseHandler& on_response, Error why);
  // Calls the task once, possibly before it returns. Only for the link of tells.
  void run(Task task);
  // Closes the connection, so that further work gets a new one. Call it on its thread.
  void drop(ClientConnection& connection);

  // Dials at once if work waits for the end of the backoff.
  void end_backoff();

  // Returns true if the link has got work since the last call of release_if_idle().
  bool is_used() const { return is_used_.load(std::memory_order_relaxed); }

  // Unless the link is in use, closes the connection after the calls in flight and returns true.
  bool release_if_idle();

  // Counts the connections that have ended although this side still wanted them.
  std::uint64_t lost_connections() const { return lost_connections_; }

  void add_stats(ClientStats& sums) const;

  // Rejects work that has not reached a connection, and retires the connection.
  void close();

 private:
  enum class State : std::uint8_t { down, dialing, ready, flushing };

  using ConnectionPtr = std::shared_ptr<ClientConnection>;

  // A call or a task.
  struct Work {
    net::Bytes frame = {};
    TimePoint deadline = TimePoint::max();
    ClientConnection::ResponseHandler on_response = {};
    Audience audience = Audience::any;
    Task task = {};
    std::uint64_t dials = 0;  // that had begun before it was queued
  };

  void submit(Work work);
  void call_legacy(Work work);
  void reject(Work& work, const Error& why);
  // Dials, or passes the queued work to the connection, unless that is under way.
  void advance();
  // Returns true if the dial must wait; end_backoff() is then called in time.
  bool waits_for_backoff() GOAKT_REQUIRES(mutex_);
  void connected(Result<ConnectionPtr> made);
  void dial_failed(const Error& why);
  // Returns false if the link no longer has that connection.
  bool detach(const ClientConnection* connection);
  void flush(ClientConnection& connection);
  void watch_deadline(TimePoint deadline) GOAKT_REQUIRES(mutex_);
  // Removes the queued work for which `has_failed` is true, and passes the error to it.
  template <class Predicate>
  void fail_queued(const Error& why, Predicate has_failed);

  const RemoteAccess runtime_;
  const Traffic traffic_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<ConnectionPool> pool_;
  std::atomic<std::uint64_t> requests_{0};
  std::atomic<std::uint64_t> failed_requests_{0};
  std::atomic<std::uint64_t> lost_connections_{0};
  std::atomic<bool> is_used_{false};

  Mutex mutex_;
  State state_ GOAKT_GUARDED_BY(mutex_) = State::down;
  ConnectionPtr connection_ GOAKT_GUARDED_BY(mutex_);  // if ready or flushing
  std::vector<Work> queued_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t dials_ GOAKT_GUARDED_BY(mutex_) = 0;
  // The first of the dials that have failed since the last connection, and the end of the backoff.
  std::optional<TimePoint> failing_since_ GOAKT_GUARDED_BY(mutex_);
  TimePoint next_dial_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  // When the timers for the backoff and for the deadlines fire next.
  TimePoint backoff_timer_ GOAKT_GUARDED_BY(mutex_) = TimePoint::max();
  TimePoint deadline_timer_ GOAKT_GUARDED_BY(mutex_) = TimePoint::max();
  // The queue is not searched for expired work before this time.
  TimePoint next_scan_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remoting
