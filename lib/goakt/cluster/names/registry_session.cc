#include "goakt/cluster/names/registry_session.h"

#include "goakt/base/assert.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace goakt::cluster {

namespace {

// Begins an identity that does not open the store yet.
constexpr std::string_view kUnconfirmed = "unconfirmed ";

// Returns true if each member has a session, and each session is the first one of its process.
bool are_first_sessions(const std::vector<StoreEntry>& sessions,
                        const std::vector<NodeAddress>& members) {
  const auto is_first = [](const StoreEntry& entry) { return entry.key.ends_with("/0"); };
  const auto has_session = [&](const NodeAddress& member) {
    const std::string prefix = std::string(kSessionPrefix) + member.text() + "/";
    return std::ranges::any_of(sessions,
                               [&](const StoreEntry& one) { return one.key.starts_with(prefix); });
  };
  return std::ranges::all_of(sessions, is_first) && std::ranges::all_of(members, has_session);
}

}  // namespace

Session::Session(coro::Strand& strand, Store& store, Clock& clock, Executor control,
                 NodeSession first, SessionTimes times, Hooks hooks, Lease::Events events)
    : strand_(strand),
      store_(store),
      times_(times),
      hooks_(std::move(hooks)),
      lease_(store, clock, std::move(control), std::move(first), times,
             with_posted(std::move(events))) {}

coro::Task<Status> Session::start() {
  auto activated = starting_.add();
  auto acquired = strand_.call_posted<void>(std::bind_front(&Lease::acquire, &lease_));
  GOAKT_CO_CHECK(co_await acquired);
  co_return co_await activated;
}

coro::Task<Status> Session::end() {
  starting_.finish(strand_, fail(ErrorCode::request_canceled));
  is_held_ = false;
  auto ended = strand_.call_posted<void>(std::bind_front(&Lease::end, &lease_));
  co_return co_await ended;
}

void Session::suspect() {
  ended_.clear();
  if (!std::exchange(is_suspect_, true)) strand_.start(check_lease());
}

coro::Task<> Session::check_lease() {
  co_await next_retry();
  is_suspect_ = false;
  strand_.output([this] { lease_.renew([](const Result<NodeSession>&) {}); });
}

coro::Task<Result<NodeSession>> Session::check() {
  auto found = checks_.add();
  if (!std::exchange(is_checking_, true)) strand_.start(serve_checks());
  co_return co_await found;
}

coro::Task<> Session::serve_checks() {
  while (!checks_.empty()) {
    coro::Waiters<NodeSession> checks = std::exchange(checks_, {});
    const auto found = co_await find_session();
    checks.finish(strand_, found);
    if (!found) checks_.finish(strand_, found);
  }
  is_checking_ = false;
}

coro::Task<Result<NodeSession>> Session::find_session() {
  // A read uses neither the thread nor the connection of the renewals.
  if (is_held_) {
    const NodeSession session = id();
    GOAKT_CO_TRY(const auto entry, co_await store_.get(key_));
    if (entry && is_held_ && session == id()) co_return session;
  }
  auto renewed = strand_.call_posted<NodeSession>(std::bind_front(&Lease::renew, &lease_));
  co_return co_await renewed;
}

coro::Task<> Session::next_retry() {
  if (!retry_.has_waiters())
    strand_.after(times_.retry_delay(), [this] { retry_.notify(strand_); });
  coro::Signal& retry = retry_;
  co_await retry;
}

coro::Task<> Session::until_retry() {
  do {
    co_await next_retry();
  } while (!is_held_ || store_state_ == StoreState::unknown);
}

coro::Task<Result<bool>> Session::has_ended(NodeSession other) {
  if (other.number == NodeSession::kNone || ended_.contains(other.to_string())) co_return true;
  GOAKT_CO_TRY(const bool is_over, co_await has_session_ended(store_, other));
  if (!is_over) co_return false;
  constexpr std::size_t kMaxEnded = 4'096;
  if (at_limit(Limit::ended_sessions, ended_.size() >= kMaxEnded)) ended_.clear();
  if (ended_.insert(other.to_string()).second && !has_watch_)
    strand_.after(times_.retry_delay(), [this, text = other.to_string()] { ended_.erase(text); });
  co_return true;
}

Error Session::not_ready() const {
  if (!is_held_ || store_state_ != StoreState::founding)
    return Error(ErrorCode::cluster_quorum,
                 "the actor registry does not respond, so no actor or grain can be registered");
  const auto left = std::chrono::ceil<std::chrono::seconds>(founding_since_ + times_.repair_time() -
                                                            strand_.now());
  return Error(ErrorCode::cluster_quorum,
               "the actor registry is new or has lost its data; new actors can start when all "
               "nodes have registered their running actors")
      .with_hint("try again in " + std::to_string(std::max<std::int64_t>(left.count(), 1)) + " s");
}

std::string Session::startup_blocker() const {
  if (is_held_)
    return "the actor registry is new or has lost its data, and other nodes may still register "
           "their actors";
  const std::string error = lease_.last_error();
  return error.empty() ? "no response yet" : error;
}

// -- The lease

Lease::Events Session::with_posted(Lease::Events events) {
  events.on_held = [this](Lease::Term term) {
    strand_.after(Duration::zero(),
                  std::bind_front(&Session::on_lease_held, this, std::move(term)));
  };
  events.on_lapsed = [this](TimePoint safe_until) {
    strand_.after(Duration::zero(), std::bind_front(&Session::on_lease_lapsed, this, safe_until));
  };
  return events;
}

void Session::on_lease_held(Lease::Term term) {
  GOAKT_ASSERT(state_ != State::active);
  is_held_ = true;
  const NodeSession former = std::exchange(term_, std::move(term)).session;
  if (former == id()) return resume_if_possible();
  key_ = session_key(id());
  ++epoch_;
  store_state_ = StoreState::unknown;
  strand_.start(identify_store(id()));
}

void Session::on_lease_lapsed(TimePoint safe_until) {
  is_held_ = false;
  if (state_ != State::active) return;
  state_ = State::paused;
  safe_until_ = safe_until;
}

// -- The identity of the store

coro::Task<> Session::identify_store(NodeSession session) {
  while (session == id()) {
    if (is_held_) {
      auto identity = co_await find_identity(session);
      if (identity) co_await strand_.yield();  // The next step concerns all names.
      if (identity && session == id()) co_return open_store(*std::move(identity));
    }
    co_await next_retry();
  }
}

coro::Task<std::optional<std::string>> Session::find_identity(NodeSession session) {
  const std::string key(kStoreIdentityKey);
  const auto entry = co_await store_.get(key);
  co_await strand_.yield();  // The next step may concern all names.
  if (!entry || session != id()) co_return std::nullopt;
  if (*entry && !(*entry)->value.starts_with(kUnconfirmed)) co_return (*entry)->value;
  if (store_state_ == StoreState::unknown) {
    store_state_ = StoreState::founding;
    founding_since_ = strand_.now();
    hooks_.on_other_store();
    register_names(true);
  }
  // A node that has not registered its names by then has paused, and may lose them.
  if (strand_.now() < founding_since_ + times_.repair_time()) {
    const bool is_complete = co_await has_all_names(session);
    if (!is_complete || session != id()) co_return std::nullopt;
  }
  co_return co_await write_identity(session);
}

// A request can reach a store that has lost its data again, and must not open that one. So the
// first write opens no store, and the second one applies only where the first one did.
coro::Task<std::optional<std::string>> Session::write_identity(NodeSession session) {
  const std::string key(kStoreIdentityKey);
  const std::string identity = session.to_string();
  auto written =
      co_await store_.create(key, std::string(kUnconfirmed) + identity, Duration::zero());
  if (written && written->entry.value.starts_with(kUnconfirmed)) {
    const auto held = co_await check();
    if (!held || *held != session) co_return std::nullopt;
    const Expected unconfirmed = unchanged(written->entry);
    written = co_await store_.put(key, identity, unconfirmed);
  }
  if (!written || written->entry.version == 0 || written->entry.value.starts_with(kUnconfirmed))
    co_return std::nullopt;
  co_return written->entry.value;
}

coro::Task<bool> Session::has_all_names(NodeSession session) {
  if (session.number != 0) {
    const auto others = co_await members();
    co_return others->empty() && hooks_.are_members_complete() && registrations_ == 0;
  }
  const auto sessions = co_await store_.list(kSessionPrefix);
  if (!sessions) co_return false;
  const auto others = co_await members();
  co_return are_first_sessions(*sessions, *others);
}

coro::Pending<Result<std::vector<NodeAddress>>> Session::members() {
  return strand_.call<std::vector<NodeAddress>>(
      [ask = hooks_.members](const auto& done) { done(ask()); });
}

void Session::open_store(std::string identity) {
  GOAKT_ASSERT(store_state_ != StoreState::open);
  const bool was_founded = store_state_ == StoreState::founding;
  const bool is_same = !was_founded && identity == store_identity_;
  if (!was_founded && !is_same) hooks_.on_other_store();
  // The former session has not expired if it has vanished too early for that, or if the versions
  // have gone back: it was deleted, or the store was restored from a backup.
  const bool was_erased = is_same && (is_safe() || term_.version <= last_version_);
  store_identity_ = std::move(identity);
  store_state_ = StoreState::open;
  last_version_ = term_.version;
  if (state_ != State::active) register_names(!was_erased);
}

void Session::note_version(Version version) {
  if (is_store_open()) last_version_ = std::max(last_version_, version);
}

// -- Resuming

void Session::register_names(bool is_disputed) {
  ++epoch_;
  hooks_.on_registration_due(is_disputed);
  resume_if_possible();
}

void Session::end_registration() {
  GOAKT_ASSERT(registrations_ > 0);
  --registrations_;
  resume_if_possible();
}

bool Session::may_resume() const {
  if (state_ == State::active || !is_held_ || registrations_ != 0) return false;
  // While a store is being founded, the actual owner of a name may not have registered it yet.
  return is_store_open() || (store_state_ == StoreState::founding && is_safe());
}

void Session::resume_if_possible() {
  if (may_resume()) strand_.start(resume());
}

coro::Task<> Session::resume() {
  // The names may have been registered in a store that has lost its data since.
  const std::uint64_t epoch = epoch_;
  const auto held = co_await check();
  if (!held) {
    co_await next_retry();
    co_return resume_if_possible();
  }
  if (epoch != epoch_ || !may_resume()) co_return;
  // As an output, this follows the reports of the names that were lost before.
  strand_.output(std::bind_front(&Lease::confirm, &lease_, term_.number));
  if (std::exchange(state_, State::active) == State::paused) hooks_.on_resumed();
  starting_.finish(strand_, Status());
}

}  // namespace goakt::cluster
