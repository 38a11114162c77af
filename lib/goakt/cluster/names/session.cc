#include "goakt/cluster/names/session.h"

#include "goakt/base/assert.h"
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

Session::Session(coro::Strand& strand, StoreClient& store, NodeSession first, SessionTimes times,
                 Hooks hooks)
    : strand_(strand),
      store_(store),
      times_(times),
      hooks_(std::move(hooks)),
      lease_(strand, store, std::move(first), times,
             {.on_held = [this] { on_lease_held(); },
              .on_extended = [this] { on_lease_extended(); },
              .on_lapsed = [this](TimePoint safe_until) { on_lease_lapsed(safe_until); }}) {}

coro::Task<Status> Session::start() {
  GOAKT_CO_CHECK(co_await lease_.acquire());
  GOAKT_ASSERT(state_ == State::starting);
  co_return co_await starting_.add();
}

coro::Task<Status> Session::end() {
  starting_.finish(strand_.executor(), fail(ErrorCode::request_canceled));
  return lease_.end();
}

void Session::tick() {
  lease_.tick();
  if (std::exchange(is_suspect_, false)) strand_.start(check_lease());
  if (!store_.has_watch) ended_.clear();
  resume_if_possible();
}

void Session::suspect() {
  is_suspect_ = true;
  ended_.clear();
}

coro::Task<> Session::check_lease() {
  static_cast<void>(co_await lease_.check());
}

coro::Task<> Session::until_retry() {
  do {
    co_await strand_.next_tick();
  } while (!lease_.is_held() || store_state_ == StoreState::unknown);
}

coro::Task<Result<bool>> Session::has_ended(NodeSession other) {
  if (other.number == NodeSession::kNone || ended_.contains(other.to_string())) co_return true;
  GOAKT_CO_TRY(const auto entry, co_await store_.get(session_key(other)));
  if (entry) co_return false;
  ended_.insert(other.to_string());
  co_return true;
}

Error Session::not_ready() const {
  if (!lease_.is_held() || store_state_ != StoreState::founding)
    return Error(ErrorCode::cluster_quorum,
                 "the store of the cluster does not respond; names cannot be claimed");
  const auto left = std::chrono::ceil<std::chrono::seconds>(founding_since_ + times_.repair_time() -
                                                            strand_.now());
  return Error(ErrorCode::cluster_quorum,
               "the store of the cluster is new or has lost its data; names can be claimed when "
               "all nodes have registered their actors")
      .with_hint("try again in " + std::to_string(std::max<std::int64_t>(left.count(), 1)) + " s");
}

std::string Session::startup_blocker() const {
  if (lease_.is_held())
    return "the store is new or has lost its data, and other nodes may still register their actors";
  return lease_.last_error().empty() ? "no response yet" : lease_.last_error();
}

// -- The lease

void Session::on_lease_held() {
  if (lease_.session() == id_) return resume_if_possible();
  GOAKT_ASSERT(state_ != State::active);
  id_ = lease_.session();
  ++epoch_;
  store_state_ = StoreState::unknown;
  strand_.start(identify_store(id_));
}

void Session::on_lease_extended() {
  if (is_active()) hooks_.on_deadline(lease_.deadline());
}

void Session::on_lease_lapsed(TimePoint safe_until) {
  if (state_ != State::active) return;
  state_ = State::paused;
  safe_until_ = safe_until;
  hooks_.on_deadline(TimePoint::min());
  hooks_.on_paused();
}

// -- The identity of the store

coro::Task<> Session::identify_store(NodeSession session) {
  while (session == id_) {
    if (lease_.is_held()) {
      auto identity = co_await find_identity(session);
      if (identity && session == id_) co_return open_store(*std::move(identity));
    }
    co_await strand_.next_tick();
  }
}

coro::Task<std::optional<std::string>> Session::find_identity(NodeSession session) {
  const std::string key(kStoreIdentityKey);
  const auto entry = co_await store_.get(key);
  if (!entry || session != id_) co_return std::nullopt;
  if (*entry && !(*entry)->value.starts_with(kUnconfirmed)) co_return (*entry)->value;
  if (store_state_ == StoreState::unknown) {
    store_state_ = StoreState::founding;
    founding_since_ = strand_.now();
    hooks_.on_other_store();
    register_names(true);
  }
  // A node that has not registered its names by then has paused, and may lose them.
  if (strand_.now() < founding_since_ + times_.repair_time()) {
    if (session.number != 0) co_return std::nullopt;
    const bool is_new = co_await is_new_cluster();
    if (!is_new || session != id_) co_return std::nullopt;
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
    const auto held = co_await lease_.check();
    if (!held || *held != session) co_return std::nullopt;
    const Expected unconfirmed = unchanged(written->entry);
    written = co_await store_.put(key, identity, unconfirmed);
  }
  if (!written || written->entry.version == 0 || written->entry.value.starts_with(kUnconfirmed))
    co_return std::nullopt;
  co_return written->entry.value;
}

coro::Task<bool> Session::is_new_cluster() {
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
  const bool was_erased = is_same && (is_safe() || lease_.version() <= last_version_);
  store_identity_ = std::move(identity);
  store_state_ = StoreState::open;
  last_version_ = lease_.version();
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
  if (state_ == State::active || !lease_.is_held() || registrations_ != 0) return false;
  // While a store is being founded, the actual owner of a name may not have registered it yet.
  return is_store_open() || (store_state_ == StoreState::founding && is_safe());
}

void Session::resume_if_possible() {
  if (may_resume()) strand_.start(resume());
}

coro::Task<> Session::resume() {
  // The names may have been registered in a store that has lost its data since.
  const std::uint64_t epoch = epoch_;
  const auto held = co_await lease_.check();
  if (!held || epoch != epoch_ || !may_resume()) co_return;
  hooks_.on_deadline(lease_.deadline());
  if (std::exchange(state_, State::active) == State::paused) hooks_.on_resumed();
  starting_.finish(strand_.executor(), Status());
}

}  // namespace goakt::cluster
