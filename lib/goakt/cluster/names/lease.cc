#include "goakt/cluster/names/lease.h"

#include "goakt/base/assert.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::cluster {

Lease::Lease(Store& store, Clock& clock, Executor control, NodeSession first, SessionTimes times,
             Events events)
    : strand_(std::make_shared<coro::Strand>(clock, std::move(control))),
      store_(store),
      times_(times),
      events_(std::move(events)),
      session_(std::move(first)) {}

void Lease::acquire(Callback<void> done) {
  strand_->serve<void>(std::move(done), [this] { return begin(); });
}

void Lease::renew(Callback<NodeSession> done) {
  strand_->serve<NodeSession>(std::move(done), [this] { return next_renewal(); });
}

void Lease::confirm(std::uint64_t term) {
  strand_->run([&] {
    lapse_if_due();
    if (state_ != State::held || term != term_) return;
    state_ = State::confirmed;
    strand_->output(std::bind_front(events_.on_deadline, deadline()));
    if (std::exchange(is_suspended_, false)) strand_->output(events_.on_resumed);
  });
}

void Lease::end(Callback<void> done) {
  strand_->serve<void>(std::move(done), [this] { return remove(); });
}

std::string Lease::last_error() const {
  return strand_->access([this] { return last_error_; });
}

coro::Task<Status> Lease::begin() {
  GOAKT_ASSERT(state_ == State::starting || state_ == State::ended);
  const TimePoint limit = strand_->now() + times_.start_timeout();
  for (;;) {
    if (state_ == State::ended) co_return fail(ErrorCode::request_canceled);
    Status acquired = co_await refresh();
    if (acquired) break;
    last_error_ = acquired.error().message();
    if (strand_->now() >= limit) co_return acquired;
    co_await strand_->sleep(times_.retry_delay());
  }
  strand_->start(keep());
  co_return Status();
}

coro::Task<> Lease::keep() {
  while (state_ != State::ended) {
    lapse_if_due();
    const Duration rest = renewed_at_ + times_.renew_after() - strand_->now();
    if (renewals_.empty() && is_held() && rest > Duration::zero()) {
      co_await wakeup_.wait_for(rest);
      continue;
    }
    coro::Waiters<NodeSession> renewals = std::exchange(renewals_, {});
    Status refreshed = co_await refresh();
    if (refreshed) {
      renewals.finish(*strand_, session_);
      continue;
    }
    last_error_ = refreshed.error().message();
    const Result<NodeSession> failure = unexpected(std::move(refreshed).error());
    renewals.finish(*strand_, failure);
    renewals_.finish(*strand_, failure);
    co_await wakeup_.wait_for(times_.retry_delay());
  }
}

coro::Task<Result<NodeSession>> Lease::next_renewal() {
  if (state_ == State::starting || state_ == State::ended)
    co_return fail(ErrorCode::request_canceled);
  wakeup_.set();
  co_return co_await renewals_.add();
}

coro::Task<Status> Lease::refresh() {
  if (version_ != 0) {
    const TimePoint sent = strand_->now();
    GOAKT_CO_TRY(const bool exists, co_await store_.renew(session_key(session_)));
    if (exists) co_return extend(sent);
    // A session that has ended never comes back.
    lapse();
    version_ = 0;
    ++session_.number;
  }
  if (state_ == State::starting) GOAKT_CO_CHECK(co_await check_address());
  if (state_ == State::ended) co_return fail(ErrorCode::system_shutting_down);
  const TimePoint sent = strand_->now();
  auto written = co_await store_.create(session_key(session_), session_.node.text(), times_.ttl);
  if (written && written->applied) {
    version_ = written->entry.version;
    co_return extend(sent);
  }
  // The entry may exist, but its age is unknown. It is left to expire.
  ++session_.number;
  if (!written) co_return unexpected(std::move(written).error());
  co_return fail(ErrorCode::internal, written->entry.key + " exists already");
}

coro::Task<Status> Lease::check_address() {
  const std::string prefix = std::string(kSessionPrefix) + session_.node.text() + "/";
  GOAKT_CO_TRY(const auto entries, co_await store_.list(prefix));
  for (const StoreEntry& entry : entries) {
    // An attempt of this process may have succeeded although its response was lost.
    const auto other = NodeSession::parse(entry.key.substr(kSessionPrefix.size()));
    if (other && other->birthdate == session_.birthdate && other->number < session_.number)
      continue;
    co_return fail(ErrorCode::address_in_use,
                   "another node of this cluster uses the address " + session_.node.text() +
                       ", or a previous session there has not expired yet (" + entry.key + ")");
  }
  co_return Status();
}

Status Lease::extend(TimePoint sent) {
  if (state_ == State::ended) return fail(ErrorCode::system_shutting_down);
  if (strand_->now() >= sent + times_.pause_after()) return fail(ErrorCode::request_timeout);
  renewed_at_ = sent;
  last_error_.clear();
  if (state_ == State::confirmed) strand_->output(std::bind_front(events_.on_deadline, deadline()));
  if (is_held()) return {};
  state_ = State::held;
  strand_->output(std::bind_front(events_.on_held, Term{++term_, session_, version_}));
  strand_->start(watch_deadline(term_));
  return {};
}

coro::Task<> Lease::watch_deadline(std::uint64_t term) {
  constexpr Duration kShortestSleep = std::chrono::milliseconds(1);
  while (is_held() && term == term_) {
    const Duration rest = std::max(deadline() - strand_->now(), kShortestSleep);
    co_await strand_->sleep(rest);
    lapse_if_due();
  }
}

void Lease::lapse_if_due() {
  if (strand_->now() >= deadline()) lapse();
}

void Lease::lapse() {
  if (!is_held()) return;
  state_ = State::lapsed;
  strand_->output(std::bind_front(events_.on_deadline, TimePoint::min()));
  strand_->output(std::bind_front(events_.on_lapsed, renewed_at_ + times_.safe_for()));
  if (!std::exchange(is_suspended_, true)) strand_->output(events_.on_suspended);
}

coro::Task<Status> Lease::remove() {
  state_ = State::ended;
  renewals_.finish(*strand_, fail(ErrorCode::system_shutting_down));
  const Version version = std::exchange(version_, 0);
  if (version != 0) GOAKT_CO_CHECK(co_await store_.remove(session_key(session_), version));
  co_return Status();
}

}  // namespace goakt::cluster
