#include "goakt/remoting/internal/lane.h"

#include <algorithm>
#include <utility>

namespace goakt::remoting {

namespace {

constexpr std::size_t kMaxQueuedCalls = 65'536;

}  // namespace

Lane::Lane(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
           std::shared_ptr<ConnectionPool> pool)
    : runtime_(runtime),
      traffic_(traffic),
      connector_(std::move(connector)),
      pool_(std::move(pool)) {}

void Lane::call(net::Bytes frame, TimePoint deadline,
                ClientConnection::ResponseHandler on_response) {
  Call call{std::move(frame), deadline, std::move(on_response)};
  if (connector_->is_legacy()) return call_legacy(std::move(call));
  {
    MutexLock lock(mutex_);
    if (is_closed_ || queued_.size() >= kMaxQueuedCalls) {
      const auto why =
          is_closed_ ? ErrorCode::remoting_disabled : ErrorCode::remote_send_backpressure;
      lock.unlock();
      return call.on_response(fail(why));
    }
    call.dials = dials_;
    queued_.push_back(std::move(call));
    if (!connection_) watch_deadline(deadline);
    if (state_ == State::flushing) return;
  }
  advance();
}

void Lane::call_legacy(Call call) {
  connector_->on_legacy_use();
  pool_->call(std::move(call.frame), call.deadline,
              [connector = connector_, on_response = std::move(call.on_response)](
                  Result<std::string_view> response) mutable {
                if (!response && !response.error().is(ErrorCode::request_timeout))
                  connector->on_legacy_failure();
                on_response(std::move(response));
              });
}

void Lane::advance() {
  std::shared_ptr<DuplexConnection> connection;
  {
    MutexLock lock(mutex_);
    if (queued_.empty() || state_ == State::dialing || state_ == State::flushing) return;
    connection = connection_;
    state_ = connection ? State::flushing : State::dialing;
    if (!connection) {
      ++dials_;
      for (const Call& call : queued_) watch_deadline(call.deadline);
    }
  }
  const auto self = shared_from_this();
  if (!connection)
    return connector_->connect_duplex(traffic_,
                                      [self](Result<std::shared_ptr<ClientConnection>> made) {
                                        self->connected(std::move(made));
                                      });
  if (!connection->post([self, connection] { self->flush(*connection); }))
    fail_queued(Error(ErrorCode::system_shutting_down), [](const Call&) { return true; });
}

void Lane::connected(Result<std::shared_ptr<ClientConnection>> made) {
  const auto connection = made ? std::static_pointer_cast<DuplexConnection>(*made)
                               : std::shared_ptr<DuplexConnection>();
  if (connection) connection->on_closed([self = shared_from_this()] { self->disconnected(); });
  std::vector<Call> for_pool;
  std::uint64_t dial;
  {
    MutexLock lock(mutex_);
    dial = dials_;
    connection_ = connection;
    if (made) state_ = connection ? State::flushing : State::down;
    if (made && !connection) for_pool.swap(queued_);
  }
  if (connection) return flush(*connection);
  for (Call& call : for_pool) call_legacy(std::move(call));
  if (made) return;
  // A call that was made during the attempt gets one of its own, for the peer may be back by now.
  fail_queued(made.error(), [dial](const Call& call) { return call.dials < dial; });
  disconnected();
}

void Lane::disconnected() {
  {
    MutexLock lock(mutex_);
    connection_.reset();
    state_ = State::down;
  }
  advance();
}

void Lane::flush(DuplexConnection& connection) {
  std::vector<Call> calls;
  bool is_closed;
  {
    MutexLock lock(mutex_);
    if (&connection != connection_.get()) return;
    state_ = State::idle;
    calls.swap(queued_);
    is_closed = is_closed_;
    if (is_closed) connection_.reset();
  }
  requests_ += calls.size();
  for (Call& call : calls)
    connection.enqueue(std::move(call.frame), call.deadline,
                       [self = shared_from_this(), on_response = std::move(call.on_response)](
                           Result<std::string_view> response) mutable {
                         if (!response) ++self->failed_requests_;
                         on_response(std::move(response));
                       });
  if (is_closed) return connection.retire();
  connection.flush();
}

void Lane::watch_deadline(TimePoint deadline) {
  if (deadline >= timer_at_) return;
  timer_at_ = deadline;
  runtime_.at(deadline, [weak = weak_from_this(), deadline] {
    const auto self = weak.lock();
    if (!self) return;
    const TimePoint now = std::max(deadline, self->runtime_.clock().now());
    self->fail_queued(Error(ErrorCode::request_timeout),
                      [now](const Call& call) { return call.deadline <= now; });
    MutexLock lock(self->mutex_);
    if (self->timer_at_ != deadline) return;
    self->timer_at_ = TimePoint::max();
    for (const Call& call : self->queued_) self->watch_deadline(call.deadline);
  });
}

template <class Predicate>
void Lane::fail_queued(const Error& why, Predicate has_failed) {
  std::vector<Call> failed;
  {
    MutexLock lock(mutex_);
    for (Call& call : std::exchange(queued_, {}))
      (has_failed(call) ? failed : queued_).push_back(std::move(call));
  }
  requests_ += failed.size();
  failed_requests_ += failed.size();
  for (Call& call : failed) call.on_response(unexpected(why.clone()));
}

void Lane::add_stats(ClientStats& sums) const {
  sums.requests += requests_;
  sums.failed_requests += failed_requests_;
}

void Lane::close() {
  std::shared_ptr<DuplexConnection> connection;
  {
    MutexLock lock(mutex_);
    is_closed_ = true;
    connection = connection_;
  }
  if (connection)
    connection->post([self = shared_from_this(), connection] { self->flush(*connection); });
  else  // a dial never ends if the loops stop meanwhile
    fail_queued(Error(ErrorCode::remoting_disabled), [](const Call&) { return true; });
}

}  // namespace goakt::remoting
