#include "goakt/cluster/names/lease.h"

#include "goakt/base/assert.h"
#include "goakt/cluster/store/keys.h"

#include <utility>

namespace goakt::cluster {

Lease::Lease(coro::Strand& strand, StoreClient& store, NodeSession first, SessionTimes times,
             Events events)
    : strand_(strand),
      store_(store),
      times_(times),
      events_(std::move(events)),
      session_(std::move(first)) {}

coro::Task<Status> Lease::acquire() {
  GOAKT_ASSERT(state_ == State::starting || state_ == State::ended);
  const TimePoint limit = strand_.now() + times_.start_timeout();
  for (;;) {
    if (state_ == State::ended) co_return fail(ErrorCode::request_canceled);
    Status acquired = co_await refresh();
    if (acquired) break;
    last_error_ = acquired.error().message();
    if (strand_.now() >= limit) co_return acquired;
    co_await strand_.next_tick();
  }
  strand_.start(keep());
  co_return Status();
}

coro::Task<> Lease::keep() {
  while (state_ != State::ended) {
    if (checks_.empty() && strand_.now() < renewed_at_ + times_.renew_after() && is_held()) {
      co_await wake_;
      continue;
    }
    coro::Waiters<NodeSession> checks = std::exchange(checks_, {});
    Status refreshed = co_await refresh();
    if (refreshed) {
      checks.finish(strand_.executor(), session_);
      continue;
    }
    last_error_ = refreshed.error().message();
    const Result<NodeSession> failure = unexpected(std::move(refreshed).error());
    checks.finish(strand_.executor(), failure);
    checks_.finish(strand_.executor(), failure);
    co_await wake_;
  }
}

coro::Task<Status> Lease::refresh() {
  if (version_ != 0) {
    const TimePoint sent = strand_.now();
    GOAKT_CO_TRY(const bool exists, co_await store_.renew(session_key(session_)));
    if (exists) co_return extend(sent);
    // A session that has ended never comes back.
    lapse();
    version_ = 0;
    ++session_.number;
  }
  if (state_ == State::starting) GOAKT_CO_CHECK(co_await check_address());
  if (state_ == State::ended) co_return fail(ErrorCode::system_shutting_down);
  const TimePoint sent = strand_.now();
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
  if (strand_.now() >= sent + times_.pause_after()) return fail(ErrorCode::request_timeout);
  renewed_at_ = sent;
  last_error_.clear();
  if (std::exchange(state_, State::held) != State::held) events_.on_held();
  events_.on_extended();
  return {};
}

void Lease::lapse() {
  if (state_ != State::held) return;
  state_ = State::lapsed;
  events_.on_lapsed(renewed_at_ + times_.safe_for());
}

void Lease::tick() {
  if (strand_.now() >= deadline()) lapse();
  wake_.notify(strand_.executor());
}

coro::Task<Result<NodeSession>> Lease::check() {
  if (state_ == State::starting || state_ == State::ended)
    co_return fail(ErrorCode::request_canceled);
  wake_.notify(strand_.executor());
  co_return co_await checks_.add();
}

coro::Task<Status> Lease::end() {
  state_ = State::ended;
  checks_.finish(strand_.executor(), fail(ErrorCode::system_shutting_down));
  const Version version = std::exchange(version_, 0);
  if (version != 0) GOAKT_CO_CHECK(co_await store_.remove(session_key(session_), version));
  co_return Status();
}

}  // namespace goakt::cluster
