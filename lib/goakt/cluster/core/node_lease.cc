#include "goakt/cluster/core/node_lease.h"

#include <utility>

namespace goakt::cluster {

std::string session_key(const NodeSession& session) {
  return std::string(kSessionPrefix) + session.to_string();
}

std::shared_ptr<NodeLease> NodeLease::create(std::shared_ptr<Store> store, Clock& clock,
                                             Options options) {
  return std::shared_ptr<NodeLease>(new NodeLease(std::move(store), clock, std::move(options)));
}

NodeLease::NodeLease(std::shared_ptr<Store> store, Clock& clock, Options options)
    : store_(std::move(store)),
      clock_(clock),
      options_(std::move(options)),
      session_(options_.session) {}

void NodeLease::start(Store::Callback<void> done) {
  const StateChange change(mutex_, calls_);
  state_ = State::starting;
  started_ = std::move(done);
  start_limit_ = clock_.now() + 3 * options_.ttl;
  check_address();
}

void NodeLease::tick() {
  const StateChange change(mutex_, calls_);
  const TimePoint now = clock_.now();
  if (state_ == State::held && now >= held_until_) suspend();
  if (is_busy_ || state_ == State::stopped || now < next_) return;
  if (version_ != 0)
    renew();
  else if (state_ == State::starting)
    check_address();
  else
    create_entry();
}

void NodeLease::check(Store::Callback<NodeSession> done) {
  const StateChange change(mutex_, calls_);
  if (state_ == State::stopped || state_ == State::starting)
    return calls_.complete<NodeSession>(std::move(done), fail(ErrorCode::request_canceled));
  next_checks_.push_back(std::move(done));
  if (is_busy_) return;
  if (version_ != 0)
    renew();
  else
    create_entry();
}

std::string NodeLease::last_error() {
  MutexLock lock(mutex_);
  return last_error_;
}

void NodeLease::stop(Store::Callback<void> done) {
  const StateChange change(mutex_, calls_);
  if (started_) finish_start(fail(ErrorCode::request_canceled));
  end();
  calls_.add([self = shared_from_this(), key = session_key(session_),
              version = std::exchange(version_, 0), done = std::move(done)] {
    if (version == 0) return done({});
    self->store_->remove(key, version, [done](Result<StoreWrite> result) {
      done(result ? Status() : unexpected(std::move(result).error()));
    });
  });
}

void NodeLease::close() {
  const StateChange change(mutex_, calls_);
  end();
}

void NodeLease::end() {
  state_ = State::stopped;
  take_checks();
  finish_checks(fail(ErrorCode::system_shutting_down));
}

void NodeLease::begin_request() {
  is_busy_ = true;
  take_checks();
}

void NodeLease::check_address() {
  begin_request();
  calls_.add(
      [self = shared_from_this(), prefix = std::string(kSessionPrefix) + session_.node + "/"] {
        self->store_->list(prefix, [self](auto earlier) { self->on_checked(std::move(earlier)); });
      });
}

void NodeLease::on_checked(Result<std::vector<StoreEntry>> earlier) {
  const StateChange change(mutex_, calls_);
  is_busy_ = false;
  if (state_ != State::starting) return;
  if (!earlier) return on_error(std::move(earlier).error());
  // An attempt of this process may have succeeded although its response was lost.
  std::erase_if(*earlier, [own = session_](const StoreEntry& entry) {
    const auto other = NodeSession::parse(entry.key.substr(kSessionPrefix.size()));
    return other && other->birthdate == own.birthdate && other->number < own.number;
  });
  if (earlier->empty()) return create_entry();
  on_error(Error(ErrorCode::address_in_use, "another node of this cluster uses the address " +
                                                session_.node + " (" + earlier->front().key + ")"));
  last_error_ = "a previous session at " + session_.node +
                " has not expired yet, or another node uses this address";
}

void NodeLease::create_entry() {
  begin_request();
  calls_.add([self = shared_from_this(), session = session_, now = clock_.now()] {
    self->store_->create(session_key(session), session.node, self->options_.ttl,
                         [self, now](auto written) { self->on_created(now, std::move(written)); });
  });
}

void NodeLease::on_created(TimePoint since, Result<StoreWrite> written) {
  const StateChange change(mutex_, calls_);
  is_busy_ = false;
  if (state_ == State::stopped) return;
  if (written && written->applied) {
    version_ = written->entry.version;
    return on_held(since);
  }
  // The entry may exist, but since when is unknown. It expires, and the next attempt is for another
  // session.
  ++session_.number;
  on_error(written ? Error(ErrorCode::internal, written->entry.key + " exists already")
                   : std::move(written).error());
}

void NodeLease::renew() {
  begin_request();
  calls_.add([self = shared_from_this(), key = session_key(session_), now = clock_.now()] {
    self->store_->renew(key,
                        [self, now](auto exists) { self->on_renewed(now, std::move(exists)); });
  });
}

void NodeLease::on_renewed(TimePoint since, Result<bool> exists) {
  const StateChange change(mutex_, calls_);
  is_busy_ = false;
  if (state_ == State::stopped) return;
  if (!exists) return on_error(std::move(exists).error());
  if (*exists) return on_held(since);
  // The session has ended, or the store has lost its data.
  if (state_ == State::held) suspend();
  version_ = 0;
  ++session_.number;
  create_entry();
}

void NodeLease::on_held(TimePoint since) {
  // The rest of the ttl is for threads that have not noticed yet, and for a clock that is slow.
  held_until_ = since + options_.ttl * 4 / 5;
  next_ = since + options_.ttl / 3;
  last_error_.clear();
  if (clock_.now() >= held_until_) return finish_checks(fail(ErrorCode::request_timeout));
  if (state_ != State::held) {
    state_ = State::held;
    calls_.add(
        [self = shared_from_this(), session = session_] { self->options_.on_held(session); });
    if (started_) finish_start({});
  }
  finish_checks(session_);
  if (!next_checks_.empty()) renew();
}

void NodeLease::suspend() {
  state_ = State::suspended;
  // The rest of the ttl is for a clock that is slow.
  const TimePoint until = held_until_ + options_.ttl * 3 / 20;
  calls_.add([self = shared_from_this(), until] { self->options_.on_suspended(until); });
}

void NodeLease::on_error(Error error) {
  next_ = clock_.now() + options_.ttl / 20;
  last_error_ = error.message();
  take_checks();
  finish_checks(unexpected(error.clone()));
  if (state_ != State::starting || clock_.now() < start_limit_) return;
  state_ = State::stopped;
  finish_start(unexpected(std::move(error)));
}

void NodeLease::take_checks() {
  for (auto& done : std::exchange(next_checks_, {})) checks_.push_back(std::move(done));
}

void NodeLease::finish_checks(const Result<NodeSession>& result) {
  for (auto& done : std::exchange(checks_, {})) {
    if (result)
      calls_.complete<NodeSession>(std::move(done), *result);
    else
      calls_.complete<NodeSession>(std::move(done), unexpected(result.error().clone()));
  }
}

void NodeLease::finish_start(Status result) {
  calls_.complete(std::exchange(started_, nullptr), std::move(result));
}

}  // namespace goakt::cluster
