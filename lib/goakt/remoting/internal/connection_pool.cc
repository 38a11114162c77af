#include "goakt/remoting/internal/connection_pool.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

namespace goakt::remoting {

namespace {

struct Call {
  net::Bytes frame;
  TimePoint deadline;
  ClientConnection::ResponseHandler on_response;
  // Set by the end of the dial or by the deadline, whichever comes first.
  std::atomic<bool> has_waited = false;
};

}  // namespace

ConnectionPool::ConnectionPool(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
                               const ClientOptions& options, std::string host, std::uint16_t port)
    : runtime_(runtime),
      dialer_(std::move(dialer)),
      max_idle_(options.max_idle_connections),
      idle_timeout_(options.idle_timeout),
      host_(std::move(host)),
      port_(port) {}

void ConnectionPool::call(net::Bytes frame, TimePoint deadline,
                          ClientConnection::ResponseHandler on_response) {
  const auto self = shared_from_this();
  bool is_closed;
  {
    MutexLock lock(mutex_);
    is_closed = is_closed_;
    ++requests_;
  }
  if (is_closed) return on_response(fail(ErrorCode::remoting_disabled));
  const auto call = std::make_shared<Call>();
  call->frame = std::move(frame);
  call->deadline = deadline;
  call->on_response = std::move(on_response);
  const auto send = [self, call](const std::shared_ptr<LegacyConnection>& connection) {
    connection->send(std::move(call->frame), call->deadline,
                     [self, call, connection](Result<std::string_view> response) {
                       // First, so that the next request of the caller can use the connection.
                       if (response)
                         self->keep_idle(connection);
                       else
                         ++self->failed_requests_;
                       call->on_response(std::move(response));
                     });
  };
  const auto dial_and_send = [self, call, send] {
    self->runtime_.at(call->deadline, [pool = std::weak_ptr(self), weak = std::weak_ptr(call)] {
      const auto late = weak.lock();
      if (!late || late->has_waited.exchange(true)) return;
      if (const auto alive = pool.lock()) ++alive->failed_requests_;
      late->on_response(fail(ErrorCode::request_timeout));
    });
    self->dialer_->dial(self->host_, self->port_, [=](Result<std::unique_ptr<Transport>> dialed) {
      if (call->has_waited.exchange(true)) {
        // Under load, connections that come too late for one call must serve the next ones.
        if (dialed) self->keep_idle(LegacyConnection::start(self->runtime_, *std::move(dialed)));
        return;
      }
      if (dialed) return send(LegacyConnection::start(self->runtime_, *std::move(dialed)));
      ++self->failed_requests_;
      call->on_response(unexpected(std::move(dialed).error()));
    });
  };
  const auto idle = take_idle();
  const bool is_posted = idle && idle->post([idle, send, dial_and_send] {
    if (idle->is_open())
      send(idle);
    else
      dial_and_send();
  });
  if (!is_posted) dial_and_send();
}

std::shared_ptr<LegacyConnection> ConnectionPool::take_idle() {
  std::vector<IdleConnection> expired;
  std::shared_ptr<LegacyConnection> taken;
  {
    MutexLock lock(mutex_);
    const TimePoint now = runtime_.clock().now();
    // The peer closes idle connections after the same timeout. This side closes them earlier, so
    // that a request does not meet the peer's close.
    const auto is_expired = [&](const IdleConnection& idle) {
      return now - idle.since > idle_timeout_ / 10 * 9;
    };
    const auto first_usable = std::find_if_not(idle_.begin(), idle_.end(), is_expired);
    std::move(idle_.begin(), first_usable, std::back_inserter(expired));
    idle_.erase(idle_.begin(), first_usable);
    if (!idle_.empty()) {
      taken = std::move(idle_.back().connection);
      idle_.pop_back();
    }
  }
  for (const IdleConnection& idle : expired)
    idle.connection->post([connection = idle.connection] { connection->close(); });
  return taken;
}

// Called on the connection's thread.
void ConnectionPool::keep_idle(std::shared_ptr<LegacyConnection> connection) {
  if (!connection->is_open()) return;
  {
    MutexLock lock(mutex_);
    if (!is_closed_ && idle_.size() < max_idle_) {
      connection->on_closed([weak = weak_from_this(), closed = connection.get()] {
        const auto self = weak.lock();
        if (!self) return;
        MutexLock again(self->mutex_);
        std::erase_if(self->idle_, [closed](const IdleConnection& idle) {
          return idle.connection.get() == closed;
        });
      });
      idle_.push_back({std::move(connection), runtime_.clock().now()});
      return;
    }
  }
  connection->close();
}

void ConnectionPool::add_stats(ClientStats& sums) {
  sums.failed_requests += failed_requests_;
  MutexLock lock(mutex_);
  sums.requests += requests_;
}

void ConnectionPool::close() {
  {
    MutexLock lock(mutex_);
    is_closed_ = true;
  }
  close_idle();
}

void ConnectionPool::close_idle() {
  std::vector<IdleConnection> closing;
  {
    MutexLock lock(mutex_);
    closing = std::exchange(idle_, {});
  }
  for (const IdleConnection& idle : closing)
    idle.connection->post([connection = idle.connection] { connection->close(); });
}

}  // namespace goakt::remoting
