#include "goakt/remoting/internal/link.h"

#include "goakt/actor/system.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::remoting {

namespace {

constexpr std::size_t kMaxQueuedWork = 65'536;
// A search for expired work visits the whole queue, so deadlines that are close share one.
constexpr auto kDeadlineScanInterval = std::chrono::milliseconds(50);

// Returns the pause after a failed dial. Work waits for the next dial instead of failing, and the
// pause is short, so that a caller does not notice it when the peer is back.
Duration dial_backoff(Duration outage) {
  return std::min<Duration>(outage / 64, std::chrono::milliseconds(20));
}

}  // namespace

Link::Link(const RemoteAccess& runtime, Traffic traffic, std::shared_ptr<Connector> connector,
           std::shared_ptr<ConnectionPool> pool)
    : runtime_(runtime),
      traffic_(traffic),
      connector_(std::move(connector)),
      pool_(std::move(pool)) {}

void Link::call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response,
                Audience audience) {
  is_used_.store(true, std::memory_order_relaxed);
  Work work{.frame = std::move(frame),
            .deadline = deadline,
            .on_response = std::move(on_response),
            .audience = audience};
  if (connector_->is_legacy()) return call_legacy(std::move(work));
  submit(std::move(work));
}

void Link::run(Task task) {
  is_used_.store(true, std::memory_order_relaxed);
  submit({.task = std::move(task)});
}

void Link::submit(Work work) {
  {
    MutexLock lock(mutex_);
    if (is_closed_ || at_limit(Limit::requests_for_link, queued_.size() >= kMaxQueuedWork)) {
      const auto why =
          is_closed_ ? ErrorCode::remoting_disabled : ErrorCode::remote_send_backpressure;
      lock.unlock();
      return reject(work, Error(why));
    }
    work.dials = dials_;
    if (!connection_) watch_deadline(work.deadline);
    queued_.push_back(std::move(work));
    if (state_ == State::flushing) return;
  }
  advance();
}

void Link::call_legacy(Work work) {
  connector_->on_legacy_use();
  if (work.audience == Audience::goaktd) return work.on_response(fail(kNotGoaktd));
  pool_->call(std::move(work.frame), work.deadline,
              [connector = connector_, on_response = std::move(work.on_response)](
                  Result<std::string_view> response) mutable {
                if (!response && !response.error().is(ErrorCode::request_timeout))
                  connector->on_legacy_failure();
                on_response(std::move(response));
              });
}

void Link::reject(Work& work, const Error& why) {
  if (work.task) return work.task(unexpected(why.clone()));
  fail_call(work.on_response, why.clone());
}

void Link::fail_call(ClientConnection::ResponseHandler& on_response, Error why) {
  ++requests_;
  ++failed_requests_;
  on_response(unexpected(std::move(why)));
}

void Link::advance() {
  ConnectionPtr connection;
  {
    MutexLock lock(mutex_);
    if (queued_.empty() || state_ == State::dialing || state_ == State::flushing) return;
    connection = connection_;
    if (!connection && waits_for_backoff()) return;
    state_ = connection ? State::flushing : State::dialing;
    if (!connection) {
      ++dials_;
      for (const Work& work : queued_) watch_deadline(work.deadline);
    }
  }
  const auto self = shared_from_this();
  if (connection) {
    if (connection->post([self, connection] { self->flush(*connection); })) return;
    fail_queued(Error(ErrorCode::system_shutting_down), [](const Work&) { return true; });
    detach(connection.get());
    return;
  }
  Connector::Done done = [self](Result<ConnectionPtr> made) { self->connected(std::move(made)); };
  if (traffic_ == Traffic::tells) return connector_->connect(traffic_, std::move(done));
  connector_->connect_duplex(traffic_, std::move(done));
}

bool Link::waits_for_backoff() {
  const TimePoint now = runtime_.clock().now();
  // The timers end with the system.
  if (now >= next_dial_ || !runtime_.system().is_running()) return false;
  // The newest work keeps half of its time.
  const TimePoint deadline = std::max(queued_.back().deadline, now);
  const TimePoint end = std::min(next_dial_, now + (deadline - now) / 2);
  if (end < backoff_timer_) {
    backoff_timer_ = end;
    runtime_.at(end, [weak = weak_from_this(), end] {
      const auto self = weak.lock();
      if (!self) return;
      {
        MutexLock lock(self->mutex_);
        if (self->backoff_timer_ != end) return;
      }
      self->end_backoff();
    });
  }
  return true;
}

void Link::end_backoff() {
  {
    MutexLock lock(mutex_);
    next_dial_ = TimePoint::min();
    backoff_timer_ = TimePoint::max();
  }
  advance();
}

void Link::connected(Result<ConnectionPtr> made) {
  if (!made) return dial_failed(made.error());
  const ConnectionPtr connection = *std::move(made);  // null for a legacy peer
  if (connection)
    connection->on_closed([self = shared_from_this(), closed = connection.get()] {
      if (!self->detach(closed)) return;
      ++self->lost_connections_;
      if (!closed->is_duplex()) self->connector_->on_legacy_failure();
      self->advance();
    });
  std::vector<Work> for_pool;
  {
    MutexLock lock(mutex_);
    failing_since_.reset();
    connection_ = connection;
    state_ = connection ? State::flushing : State::down;
    if (!connection) for_pool.swap(queued_);
  }
  if (connection) return flush(*connection);
  for (Work& work : for_pool) call_legacy(std::move(work));
}

void Link::dial_failed(const Error& why) {
  std::uint64_t dial;
  {
    MutexLock lock(mutex_);
    dial = dials_;
    if (!is_closed_) {
      const TimePoint now = runtime_.clock().now();
      failing_since_ = failing_since_.value_or(now);
      next_dial_ = now + dial_backoff(now - *failing_since_);
    }
  }
  // Work that was queued during the attempt gets one of its own, for the peer may be back by now.
  fail_queued(why, [dial](const Work& work) { return work.dials < dial; });
  {
    MutexLock lock(mutex_);
    state_ = State::down;
  }
  advance();
}

bool Link::detach(const ClientConnection* connection) {
  ConnectionPtr detached;  // destroyed without the lock
  MutexLock lock(mutex_);
  if (connection != connection_.get()) return false;
  detached.swap(connection_);
  state_ = State::down;
  return true;
}

void Link::drop(ClientConnection& connection) {
  connection.close();
  if (detach(&connection)) advance();
}

void Link::flush(ClientConnection& connection) {
  std::vector<Work> due;
  bool is_closed;
  {
    MutexLock lock(mutex_);
    if (&connection != connection_.get()) return;
    state_ = State::ready;
    due.swap(queued_);
    is_closed = is_closed_;
  }
  for (Work& work : due) {
    if (work.task) {
      work.task(&connection);
      continue;
    }
    if (work.audience == Audience::goaktd && !connection.is_goaktd()) {
      work.on_response(fail(kNotGoaktd));
      continue;
    }
    ++requests_;
    connection.enqueue(std::move(work.frame), work.deadline,
                       [self = shared_from_this(), on_response = std::move(work.on_response)](
                           Result<std::string_view> response) mutable {
                         if (!response) ++self->failed_requests_;
                         on_response(std::move(response));
                       });
  }
  if (is_closed && detach(&connection)) return connection.retire();
  connection.flush();
}

void Link::watch_deadline(TimePoint deadline) {
  deadline = std::max(deadline, next_scan_);
  if (deadline >= deadline_timer_) return;
  deadline_timer_ = deadline;
  runtime_.at(deadline, [weak = weak_from_this(), deadline] {
    const auto self = weak.lock();
    if (!self) return;
    const TimePoint now = std::max(deadline, self->runtime_.clock().now());
    {
      MutexLock lock(self->mutex_);
      if (self->deadline_timer_ != deadline) return;
      self->deadline_timer_ = TimePoint::max();
      self->next_scan_ = now + kDeadlineScanInterval;
    }
    self->fail_queued(Error(ErrorCode::request_timeout),
                      [now](const Work& work) { return work.deadline <= now; });
    MutexLock lock(self->mutex_);
    for (const Work& work : self->queued_) self->watch_deadline(work.deadline);
  });
}

template <class Predicate>
void Link::fail_queued(const Error& why, Predicate has_failed) {
  std::vector<Work> failed;
  {
    MutexLock lock(mutex_);
    for (Work& work : std::exchange(queued_, {}))
      (has_failed(work) ? failed : queued_).push_back(std::move(work));
  }
  for (Work& work : failed) reject(work, why);
}

bool Link::release_if_idle() {
  ConnectionPtr connection;
  {
    MutexLock lock(mutex_);
    if (is_used_.exchange(false, std::memory_order_relaxed) || !queued_.empty() ||
        state_ == State::dialing || state_ == State::flushing)
      return false;
    connection.swap(connection_);
    state_ = State::down;
  }
  if (connection) connection->post([connection] { connection->retire(); });
  return true;
}

void Link::add_stats(ClientStats& sums) const {
  sums.requests += requests_;
  sums.failed_requests += failed_requests_;
}

void Link::close() {
  ConnectionPtr connection;
  {
    MutexLock lock(mutex_);
    is_closed_ = true;
    connection = connection_;
  }
  if (connection &&
      connection->post([self = shared_from_this(), connection] { self->flush(*connection); }))
    return;
  // A dial never ends if the loops stop meanwhile.
  fail_queued(Error(ErrorCode::remoting_disabled), [](const Work&) { return true; });
}

}  // namespace goakt::remoting
