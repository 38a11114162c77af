#include "goakt/cluster/core/registry.h"

#include "goakt/base/errors.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

using std::chrono::seconds;

constexpr const char* kIdentityKey = "goaktd.store";
// Used if the store cannot report changes.
constexpr Duration kMaxCacheAge = seconds(5);
// The same. A round reads the records of all names of this node, in so many steps.
constexpr Duration kCheckInterval = seconds(5);
constexpr std::size_t kCheckSteps = 10;
// Moves are announced by their source, not by the store, and an announcement can be lost.
constexpr Duration kMaxWatchedCacheAge = std::chrono::minutes(10);
// A write whose outcome is unknown may still be applied within this time.
constexpr Duration kSearchInterval = seconds(5);
constexpr int kSearches = 6;

std::string actor_key(const std::string& name) {
  return std::string(kActorPrefix) + name;
}

Error suspended() {
  return Error(ErrorCode::cluster_quorum,
               "the store of the cluster does not respond; names cannot be claimed");
}

Error outdated_move() {
  return Error(ErrorCode::actor_already_exists,
               "the record of the actor has changed since its move began");
}

// Returns true if `record` is that of the actor with the record `own`, possibly for another session
// of the same process.
bool is_same_actor(const std::optional<ActorRecord>& record, const std::string& own) {
  const auto actor = ActorRecord::decode(own);
  return record && record->address.same_incarnation(actor->address) &&
         record->owner.birthdate == actor->owner.birthdate;
}

// Returns the record of an actor that any node may start.
std::string ownerless(const std::string& value) {
  auto record = ActorRecord::decode(value);
  record->owner.number = NodeSession::kNone;
  return record->encode();
}

std::int64_t nanoseconds(WallTime time) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count();
}

}  // namespace

std::shared_ptr<Registry> Registry::create(Store& store, Clock& clock, RegistryOptions options) {
  std::shared_ptr<Registry> registry(new Registry(store, clock, std::move(options)));
  NodeLease::Options lease{.session = {.node = registry->options_.node,
                                       .birthdate = nanoseconds(registry->options_.birthdate)},
                           .ttl = registry->options_.ttl};
  lease.on_suspended = [weak = std::weak_ptr(registry)](TimePoint until) {
    if (const auto self = weak.lock()) self->on_lease_suspended(until);
  };
  lease.on_held = [weak = std::weak_ptr(registry)](const NodeSession& session) {
    if (const auto self = weak.lock()) self->on_lease_held(session);
  };
  registry->lease_ = NodeLease::create(registry->store_, clock, std::move(lease));
  // Removals suffice: a record is replaced only after its owner's session has been removed, or by a
  // move, after which the former owner forwards. The destructor of the watch waits for its
  // function, so the registry exists while it runs.
  Registry& self = *registry;
  auto watch = self.store_->watch({}, WatchedChanges::removals,
                                  [&self](const StoreChange& change) { self.on_change(change); });
  MutexLock lock(self.mutex_);
  self.watch_ = std::move(watch);
  return registry;
}

Registry::Registry(Store& store, Clock& clock, RegistryOptions options)
    : store_(std::make_shared<ClosableStore>(store)),
      clock_(clock),
      options_(std::move(options)),
      cache_(options_.cache_size) {}

Registry::~Registry() = default;

void Registry::close() {
  std::unique_ptr<StoreWatch> watch;
  {
    const StateChange change(mutex_, calls_);
    is_stopping_ = true;
    watch = std::move(watch_);
    for (const std::string& name : std::exchange(missing_, {}))
      finish_lookup(name, fail(ErrorCode::system_shutting_down));
    for (auto& [name, state] : names_)
      for (auto& done : std::exchange(state.waiting, {}))
        calls_.complete<void>(std::move(done), fail(ErrorCode::system_shutting_down));
  }
  // Without the mutex, because this waits for on_change().
  watch.reset();
  store_->close();
  lease_->close();
}

void Registry::start(Callback<void> done) {
  {
    MutexLock lock(mutex_);
    started_ = std::move(done);
  }
  lease_->start([weak = weak_from_this()](Status result) {
    const auto self = weak.lock();
    if (result || !self) return;
    const StateChange change(self->mutex_, self->calls_);
    self->finish_start(std::move(result));
  });
}

void Registry::finish_start(Status result) {
  if (started_) calls_.complete(std::exchange(started_, nullptr), std::move(result));
}

std::string Registry::obstacle() {
  const std::string error = lease_->last_error();
  MutexLock lock(mutex_);
  if (has_lease_)
    return "the store is new or has lost its data, and other nodes may still register their actors";
  return error.empty() ? "no response yet" : error;
}

void Registry::tick() {
  lease_->tick();
  const StateChange change(mutex_, calls_);
  if (std::exchange(is_doubtful_, false))
    calls_.add([self = shared_from_this()] { self->lease_->check([](const auto&) {}); });
  if (has_lease_ && !is_open_) find_identity();
  repeat_failed_requests();
  if (is_active_ && is_open_ && !watch_ && !is_stopping_) check_records();
  resume_if_ready();
}

std::string Registry::store_identity() {
  MutexLock lock(mutex_);
  return is_active_ && is_open_ ? store_identity_ : std::string();
}

void Registry::stop(Callback<void> done) {
  const StateChange change(mutex_, calls_);
  is_stopping_ = true;
  finish_start(fail(ErrorCode::request_canceled));
  // One more than the names, for this call itself.
  const auto open = std::make_shared<std::atomic<std::size_t>>(names_.size() + 1);
  const auto on_released = [self = shared_from_this(), open,
                            done = std::move(done)](const Status&) {
    if (--*open == 0) self->end_session(done);
  };
  for (const auto& [name, state] : names_)
    calls_.add(
        [self = shared_from_this(), name, on_released] { self->release(name, on_released); });
  calls_.add([on_released] { on_released({}); });
}

void Registry::end_session(const Callback<void>& done) {
  lease_->stop([self = shared_from_this(), done](Status ended) {
    {
      MutexLock lock(self->mutex_);
      if (!ended || !self->has_handed_over_) {
        lock.unlock();
        return done(std::move(ended));
      }
    }
    self->store_->list(std::string(kSessionPrefix), [self, done](const auto& sessions) {
      if (sessions && sessions->empty()) return self->remove_all_records(done);
      done({});
    });
  });
}

void Registry::remove_all_records(const Callback<void>& done) {
  store_->list(std::string(kActorPrefix), [self = shared_from_this(), done](const auto& records) {
    if (!records) return done({});
    // One more than the records, for this call itself.
    const auto open = std::make_shared<std::atomic<std::size_t>>(records->size() + 1);
    const auto on_removed = [open, done](const Result<StoreWrite>&) {
      if (--*open == 0) done({});
    };
    for (const StoreEntry& entry : *records) {
      const auto record = ActorRecord::decode(entry.value);
      if (record && record->owner.birthdate != 0)
        self->store_->remove(entry.key, entry.version, on_removed);
      else
        on_removed(StoreWrite());
    }
    on_removed(StoreWrite());
  });
}

// --- The lease of this node ---

void Registry::on_lease_suspended(TimePoint until) {
  const StateChange change(mutex_, calls_);
  has_lease_ = false;
  if (!std::exchange(is_active_, false) || is_stopping_) return;
  was_suspended_ = true;
  safe_until_ = until;
  calls_.add([self = shared_from_this()] { self->options_.on_suspended(); });
}

void Registry::on_lease_held(const NodeSession& session) {
  const StateChange change(mutex_, calls_);
  has_lease_ = true;
  if (session_ == session) return resume_if_ready();
  session_ = session;
  ++transfer_;
  is_open_ = false;
  new_since_.reset();
  find_identity();
}

// --- The identity of the store ---

void Registry::find_identity() {
  calls_.add([self = shared_from_this(), session = session_] {
    self->store_->get(kIdentityKey, [self, session](auto identity) {
      self->on_identity_read(session, std::move(identity));
    });
  });
}

void Registry::on_identity_read(const NodeSession& session,
                                Result<std::optional<StoreEntry>> identity) {
  const StateChange change(mutex_, calls_);
  if (!identity || session != session_ || is_open_) return;
  if (*identity) return open_store((*identity)->value);
  if (!new_since_) {
    new_since_ = clock_.now();
    forget_store();
    transfer_names();
  }
  // Every node that has not registered its names until now has lost them.
  if (clock_.now() - *new_since_ >= options_.ttl) return create_identity();
  if (session.number != 0) return;
  calls_.add([self = shared_from_this(), session] {
    self->store_->list(std::string(kSessionPrefix), [self, session](const auto& sessions) {
      self->found_store(session, sessions);
    });
  });
}

void Registry::found_store(const NodeSession& session,
                           const Result<std::vector<StoreEntry>>& sessions) {
  const std::vector<std::string> members = options_.members();
  const StateChange change(mutex_, calls_);
  if (!sessions || session != session_ || is_open_) return;
  const auto is_first = [](const StoreEntry& entry) { return entry.key.ends_with("/0"); };
  const auto is_registered = [&](const std::string& member) {
    const std::string prefix = std::string(kSessionPrefix) + member + "/";
    return std::any_of(sessions->begin(), sessions->end(),
                       [&](const StoreEntry& entry) { return entry.key.starts_with(prefix); });
  };
  if (std::all_of(sessions->begin(), sessions->end(), is_first) &&
      std::all_of(members.begin(), members.end(), is_registered))
    create_identity();
}

void Registry::create_identity() {
  calls_.add([self = shared_from_this(), session = session_] {
    self->store_->create(kIdentityKey, session.to_string(), {},
                         [self, session](const auto& written) {
                           const StateChange change(self->mutex_, self->calls_);
                           if (written && session == self->session_ && !self->is_open_)
                             self->open_store(written->entry.value);
                         });
  });
}

void Registry::open_store(const std::string& identity) {
  if (!new_since_ && identity != store_identity_) forget_store();
  store_identity_ = identity;
  is_open_ = true;
  if (!is_active_) transfer_names();
}

void Registry::forget_store() {
  for (auto& [name, state] : names_) state.version = 0;
  forget_resolved();
}

// --- The transfer of names to a new session ---

void Registry::transfer_names() {
  ++transfer_;
  for (auto& [name, state] : names_) {
    if (state.phase != Phase::held) continue;
    state.phase = Phase::confirming;
    ++unconfirmed_;
    confirm(name);
  }
  resume_if_ready();
}

void Registry::confirm(const std::string& name) {
  const Name& state = names_.at(name);
  auto record = ActorRecord::decode(state.value);
  record->owner = session_;
  calls_.add([self = shared_from_this(), name, transfer = transfer_, version = state.version,
              value = record->encode()] {
    auto done = [self, name, transfer, value](auto written) {
      self->on_confirmed(name, transfer, value, std::move(written));
    };
    if (version == 0)
      self->store_->create(actor_key(name), value, {}, std::move(done));
    else
      self->store_->replace(actor_key(name), value, version, std::move(done));
  });
}

void Registry::on_confirmed(const std::string& name, int transfer, std::string value,
                            Result<StoreWrite> written) {
  const StateChange change(mutex_, calls_);
  Name& state = names_.at(name);
  // The record may still be written, after the actor has stopped.
  if (!written) withdraw(name);
  if (!written || transfer != transfer_) return failed_.push_back(name);
  const StoreEntry& entry = written->entry;
  if (written->applied || entry.value == value) {
    state.version = entry.version;
    state.value = std::move(value);
    state.phase = Phase::held;
    --unconfirmed_;
    if (state.is_released) remove(name);
    return resume_if_ready();
  }
  // An earlier attempt may have succeeded although its response was lost. And while a store has no
  // identity, no names are claimed: its records are those of a node that has lost the name without
  // knowing it, or of a claim that will fail.
  const auto other = ActorRecord::decode(entry.value);
  const bool is_own = is_same_actor(other, state.value);
  if (is_own || (!is_open_ && (entry.version == 0 || clock_.now() < safe_until_))) {
    state.version = entry.version;
    return confirm(name);
  }
  if (options_.admit && (!other || other->owner.birthdate != 0))
    return ask_for_rival(name, entry.version);
  if (is_open_ || !other) return check_loss(name);
  find_rival(name, entry.version, other->owner);
}

void Registry::find_rival(const std::string& name, Version version, const NodeSession& owner) {
  // Its node has given it up. Other nodes may have cached it and would not notice that it is
  // replaced.
  if (owner.number == NodeSession::kNone) {
    calls_.add([self = shared_from_this(), name, transfer = transfer_, version] {
      self->store_->remove(actor_key(name), version, [self, name, transfer](const auto& removed) {
        const StateChange change(self->mutex_, self->calls_);
        if (!removed || transfer != self->transfer_) return self->failed_.push_back(name);
        self->names_.at(name).version = 0;
        self->confirm(name);
      });
    });
    return;
  }
  calls_.add([self = shared_from_this(), name, transfer = transfer_, version, owner] {
    self->store_->get(session_key(owner), [self, name, transfer, version](const auto& session) {
      self->on_rival_read(name, transfer, version, session);
    });
  });
}

void Registry::on_rival_read(const std::string& name, int transfer, Version other,
                             const Result<std::optional<StoreEntry>>& session) {
  const StateChange change(mutex_, calls_);
  if (!session || transfer != transfer_) return failed_.push_back(name);
  if (*session) return check_loss(name);
  names_.at(name).version = other;
  confirm(name);
}

void Registry::check_loss(const std::string& name) {
  calls_.add([self = shared_from_this(), name, transfer = transfer_] {
    self->lease_->check([self, name, transfer](const Result<NodeSession>& session) {
      const StateChange change(self->mutex_, self->calls_);
      if (!session || *session != self->session_ || transfer != self->transfer_)
        return self->failed_.push_back(name);
      self->lose(name);
    });
  });
}

void Registry::lose(const std::string& name) {
  --unconfirmed_;
  calls_.add([self = shared_from_this(), name] { self->options_.on_lost(name); });
  erase(name);
  resume_if_ready();
}

bool Registry::is_ready() const {
  if (!has_lease_ || unconfirmed_ != 0) return false;
  // Before a store is open, the actual owner of a name may not have registered it yet.
  return is_open_ || (new_since_ && clock_.now() < safe_until_);
}

void Registry::resume_if_ready() {
  if (is_active_ || !is_ready()) return;
  calls_.add([self = shared_from_this(), transfer = transfer_] {
    self->lease_->check([self, transfer](const Result<NodeSession>& session) {
      const StateChange change(self->mutex_, self->calls_);
      // Otherwise the names were transferred to a store that has lost its data since.
      if (!session || *session != self->session_ || transfer != self->transfer_) return;
      if (self->is_active_ || !self->is_ready()) return;
      self->is_active_ = true;
      self->finish_start({});
      if (std::exchange(self->was_suspended_, false))
        self->calls_.add([self] { self->options_.on_resumed(); });
    });
  });
}

Error Registry::not_ready() const {
  if (!has_lease_ || !new_since_ || is_open_) return suspended();
  const auto left = std::chrono::ceil<seconds>(*new_since_ + options_.ttl - clock_.now());
  return Error(
             ErrorCode::cluster_quorum,
             "the store of the cluster is new or has lost its data; names can be claimed when all "
             "nodes have registered their actors")
      .with_hint("try again in " + std::to_string(std::max<std::int64_t>(left.count(), 1)) + " s");
}

// --- Claims ---

void Registry::claim(ActorRecord record, Callback<void> done) {
  begin_claim(std::move(record), {}, ClaimMode::claim, std::move(done));
}

void Registry::begin_claim(ActorRecord record, const MovingName& former, ClaimMode mode,
                           Callback<void> done) {
  const StateChange change(mutex_, calls_);
  const std::string name(record.address.name());
  const auto refuse = [&](Error error) {
    calls_.complete<void>(std::move(done), unexpected(std::move(error)));
  };
  if (name.size() > kMaxName)
    return refuse(
        Error(ErrorCode::invalid_argument, "the name has " + std::to_string(name.size()) +
                                               " bytes; in a cluster, names have at most " +
                                               std::to_string(kMaxName)));
  if (is_stopping_) return refuse(Error(ErrorCode::system_shutting_down));
  if (const auto found = names_.find(name); found != names_.end()) {
    if (found->second.phase != Phase::releasing) return refuse(errors::actor_already_exists(name));
    // The name is not released before the store responds.
    if (!is_active_) return refuse(not_ready());
    found->second.waiting.push_back(
        [self = shared_from_this(), record, former, mode, done](Status released) {
          if (!released) return done(std::move(released));
          self->begin_claim(record, former, mode, done);
        });
    return;
  }
  if (!is_active_ || !is_open_) return refuse(not_ready());
  const Version replaced = former.store == store_identity_ ? former.version : 0;
  if (mode == ClaimMode::take_over && replaced == 0) return refuse(outdated_move());
  record.owner = session_;
  names_.emplace(name,
                 Name{.previous = mode == ClaimMode::take_over ? former.record.encode() : ""});
  cache_.erase(name);
  admit(std::make_shared<Claim>(Claim{name, record.encode(), session_, mode, std::move(done)}),
        replaced);
}

void Registry::write(const ClaimPtr& claim, Version replaced) {
  calls_.add([self = shared_from_this(), claim, replaced] {
    auto done = [self, claim](auto written) { self->on_written(claim, std::move(written)); };
    if (replaced == 0)
      self->store_->create(actor_key(claim->name), claim->value, {}, std::move(done));
    else
      self->store_->replace(actor_key(claim->name), claim->value, replaced, std::move(done));
  });
}

void Registry::on_written(const ClaimPtr& claim, Result<StoreWrite> written) {
  const StateChange change(mutex_, calls_);
  if (!written) {
    withdraw(claim->name);
    return reject(claim, std::move(written).error());
  }
  if (written->applied) {
    calls_.add([self = shared_from_this(), claim, version = written->entry.version] {
      self->lease_->check([self, claim, version](const auto& session) {
        self->on_claim_checked(claim, version, session);
      });
    });
    return;
  }
  if (claim->mode == ClaimMode::take_over) return reject(claim, outdated_move());
  const StoreEntry& other = written->entry;
  if (other.version == 0) return write(claim, 0);  // removed in the meantime
  const auto record = ActorRecord::decode(other.value);
  if (!record || record->owner.birthdate == 0)
    return reject(claim, errors::actor_already_exists(claim->name));
  if (claim->mode == ClaimMode::take_back && is_same_actor(record, claim->value))
    return write(claim, other.version);  // the target has given it back
  const auto search = searches_.find(claim->name);
  names_.at(claim->name).is_relocated = record->owner == claim->session
                                            ? search != searches_.end() && search->second.is_offered
                                            : record->relocatable;
  if (record->owner == claim->session || record->owner.number == NodeSession::kNone)
    return remove_left(claim, other.version);
  if (ended_.contains(record->owner.to_string())) return write(claim, other.version);
  calls_.add([self = shared_from_this(), claim, version = other.version, owner = record->owner] {
    self->store_->get(session_key(owner), [self, claim, version, owner](auto session) {
      self->on_owner_read(claim, version, owner, std::move(session));
    });
  });
}

void Registry::on_claim_checked(const ClaimPtr& claim, Version version,
                                const Result<NodeSession>& session) {
  const StateChange change(mutex_, calls_);
  if (!session || *session != claim->session || session_ != claim->session || !is_active_) {
    withdraw(claim->name);
    return reject(claim, session ? not_ready() : session.error().clone());
  }
  Name& state = names_.at(claim->name);
  state.phase = Phase::held;
  state.version = version;
  state.value = claim->value;
  calls_.complete<void>(claim->done, {});
  if (state.is_released) remove(claim->name);
}

void Registry::remove_left(const ClaimPtr& claim, Version version) {
  // Such a store reports no removals.
  if (options_.admit) return write(claim, version);
  calls_.add([self = shared_from_this(), claim, version] {
    self->store_->remove(actor_key(claim->name), version, [self, claim](auto removed) {
      const StateChange change(self->mutex_, self->calls_);
      if (!removed) return self->reject(claim, std::move(removed).error());
      self->write(claim, 0);
    });
  });
}

void Registry::on_owner_read(const ClaimPtr& claim, Version version, const NodeSession& session,
                             Result<std::optional<StoreEntry>> owner) {
  const StateChange change(mutex_, calls_);
  if (!owner) return reject(claim, std::move(owner).error());
  if (*owner) return reject(claim, errors::actor_already_exists(claim->name));
  ended_.insert(session.to_string());
  write(claim, version);
}

void Registry::reject(const ClaimPtr& claim, Error error) {
  erase(claim->name);
  calls_.complete<void>(claim->done, unexpected(std::move(error)));
}

void Registry::withdraw(const std::string& name) {
  const Name& state = names_.at(name);
  searches_[name] = {.next = clock_.now(),
                     .is_offered = state.phase == Phase::claiming && state.is_relocated};
}

void Registry::on_search_result(const std::string& name, Result<std::optional<StoreEntry>> entry) {
  const StateChange change(mutex_, calls_);
  const auto search = searches_.find(name);
  if (!entry || search == searches_.end()) return;
  const auto record = *entry ? ActorRecord::decode((*entry)->value) : std::nullopt;
  const bool is_left = record && record->owner.node == session_.node &&
                       record->owner.birthdate == session_.birthdate &&
                       record->owner.number != NodeSession::kNone && !names_.contains(name);
  if (!is_left) {
    if (++search->second.reads == kSearches) searches_.erase(search);
    return;
  }
  // The next search shows whether this succeeds.
  calls_.add([self = shared_from_this(), name, left = **entry,
              is_offered = search->second.is_offered && record->relocatable] {
    if (is_offered)
      self->store_->replace(actor_key(name), ownerless(left.value), left.version,
                            [](const auto&) {});
    else
      self->store_->remove(actor_key(name), left.version, [](const auto&) {});
  });
}

// --- Lost records ---

void Registry::check_records() {
  if (unchecked_.empty()) {
    if (clock_.now() < next_check_) return;
    next_check_ = clock_.now() + kCheckInterval;
    for (const auto& [name, state] : names_)
      if (state.phase == Phase::held) unchecked_.push_back(name);
  }
  const std::size_t count = std::min(unchecked_.size(), names_.size() / kCheckSteps + 1);
  for (std::size_t i = 0; i < count; ++i) {
    std::string name = std::move(unchecked_.back());
    unchecked_.pop_back();
    const auto found = names_.find(name);
    if (found == names_.end() || found->second.phase != Phase::held) continue;
    calls_.add(
        [self = shared_from_this(), name = std::move(name), version = found->second.version] {
          self->store_->get(actor_key(name), [self, name, version](auto entry) {
            self->on_record_read(name, version, std::move(entry));
          });
        });
  }
}

void Registry::on_record_read(const std::string& name, Version version,
                              Result<std::optional<StoreEntry>> entry) {
  const StateChange change(mutex_, calls_);
  const auto found = names_.find(name);
  // Later results count if the name has changed since.
  if (!entry || !is_active_ || found == names_.end() || found->second.phase != Phase::held ||
      found->second.version != version || (*entry && (*entry)->version == version))
    return;
  Name& state = found->second;
  state.phase = Phase::confirming;
  ++unconfirmed_;
  const auto other = *entry ? ActorRecord::decode((*entry)->value) : std::nullopt;
  // Another record of this session is an earlier claim that the store has applied late.
  if (!*entry || is_same_actor(other, state.value) || (other && other->owner == session_)) {
    state.version = *entry ? (*entry)->version : 0;
    return confirm(name);
  }
  // The nodes of GoAkt have no sessions.
  if (!other || other->owner.birthdate == 0) return check_loss(name);
  if (options_.admit) return ask_for_rival(name, (*entry)->version);
  find_rival(name, (*entry)->version, other->owner);
}

// --- Releases ---

void Registry::release(const std::string& name, Callback<void> done) {
  const StateChange change(mutex_, calls_);
  const auto found = names_.find(name);
  if (found == names_.end()) return calls_.complete<void>(std::move(done), {});
  Name& state = found->second;
  state.waiting.push_back(std::move(done));
  state.is_released = true;
  if (state.phase == Phase::held) remove(name);
}

void Registry::hand_over(const std::string& name) {
  {
    const StateChange change(mutex_, calls_);
    const auto found = names_.find(name);
    if (found == names_.end()) return;
    if (found->second.phase == Phase::held &&
        ActorRecord::decode(found->second.value)->relocatable) {
      has_handed_over_ = true;
      searches_.erase(name);
      return erase(name);
    }
  }
  release(name);
}

void Registry::offer(const std::string& name, Callback<std::optional<std::string>> done) {
  std::optional<std::string> offered;
  {
    MutexLock lock(mutex_);
    const auto found = names_.find(name);
    if (found != names_.end() && ActorRecord::decode(found->second.value)->relocatable) {
      offered = ownerless(found->second.value);
      found->second.is_offered = true;
      has_handed_over_ = true;
    }
  }
  release(name, [done = std::move(done), offered = std::move(offered)](Status released) {
    if (!released) return done(unexpected(std::move(released).error()));
    done(offered);
  });
}

void Registry::remove(const std::string& name) {
  Name& state = names_.at(name);
  state.phase = Phase::releasing;
  calls_.add([self = shared_from_this(), name, version = state.version,
              offered = state.is_offered ? ownerless(state.value) : state.restored] {
    auto done = [self, name](auto written) { self->on_removed(name, std::move(written)); };
    if (offered.empty())
      self->store_->remove(actor_key(name), version, std::move(done));
    else if (version == 0 && self->options_.admit)
      self->store_->create(actor_key(name), offered, {}, std::move(done));
    else
      self->store_->replace(actor_key(name), offered, version, std::move(done));
  });
}

void Registry::on_removed(const std::string& name, Result<StoreWrite> written) {
  const StateChange change(mutex_, calls_);
  // An offer is also made if the store has lost the record.
  if (written && !written->applied &&
      (is_same_actor(ActorRecord::decode(written->entry.value), names_.at(name).value) ||
       (options_.admit && written->entry.version == 0))) {
    names_.at(name).version = written->entry.version;
    return remove(name);
  }
  // If it is the record of another actor, another node has taken over the name.
  if (written) return erase(name);
  failed_.push_back(name);
  for (auto& done : std::exchange(names_.at(name).waiting, {}))
    calls_.complete<void>(std::move(done), unexpected(written.error().clone()));
}

void Registry::erase(const std::string& name) {
  auto item = names_.extract(name);
  for (auto& done : item.mapped().waiting) calls_.complete<void>(std::move(done), {});
}

void Registry::repeat_failed_requests() {
  // Only if this is the store whose versions the names have.
  if (has_lease_ && (is_open_ || new_since_)) {
    for (const std::string& name : std::exchange(failed_, {})) {
      if (names_.at(name).phase == Phase::confirming)
        confirm(name);
      else
        remove(name);
    }
  }
  for (const std::string& name : std::exchange(missing_, {})) look_up(name);
  const TimePoint now = clock_.now();
  for (auto& [name, search] : searches_) {
    if (now < search.next) continue;
    search.next = now + kSearchInterval;
    calls_.add([self = shared_from_this(), name] {
      self->store_->get(actor_key(name), [self, name](auto entry) {
        self->on_search_result(name, std::move(entry));
      });
    });
  }
}

// --- Lookups ---

void Registry::resolve(const std::string& name, Callback<Address> done) {
  const StateChange change(mutex_, calls_);
  if (const auto own = names_.find(name);
      own != names_.end() && own->second.phase != Phase::claiming)
    return calls_.complete<Address>(std::move(done),
                                    ActorRecord::decode(own->second.value)->address);
  if (const auto* found = find_cached(name))
    return calls_.complete<Address>(std::move(done), found->address);
  Lookup& lookup = lookups_[name];
  lookup.waiting.push_back(std::move(done));
  if (lookup.waiting.size() == 1) look_up(name);
}

void Registry::look_up(const std::string& name) {
  Lookup& lookup = lookups_.at(name);
  lookup.asked = lookup.waiting.size();
  lookup.session = is_open_ ? std::optional(session_) : std::nullopt;
  lookup.changed = 0;
  lookup.is_outdated = false;
  calls_.add([self = shared_from_this(), name] {
    self->store_->get(actor_key(name),
                      [self, name](auto entry) { self->on_found(name, std::move(entry)); });
  });
}

std::optional<Address> Registry::cached(const std::string& name) {
  MutexLock lock(mutex_);
  const auto* found = find_cached(name);
  return found ? std::optional(found->address) : std::nullopt;
}

bool Registry::is_current(TimePoint read_at) const {
  if (watch_) return clock_.now() - read_at < kMaxWatchedCacheAge;
  return clock_.now() - read_at < kMaxCacheAge;
}

const NameCache::Entry* Registry::find_cached(const std::string& name) {
  const auto* found = cache_.find(name);
  if (!found || is_current(found->resolved_at)) return found;
  cache_.erase(name);
  return nullptr;
}

void Registry::on_found(const std::string& name, Result<std::optional<StoreEntry>> entry) {
  const StateChange change(mutex_, calls_);
  if (!entry) return finish_lookup(name, unexpected(std::move(entry).error()));
  auto record = *entry ? ActorRecord::decode((*entry)->value) : std::nullopt;
  if (!record) return on_missing(name);
  const NodeSession owner = record->owner;
  // Left of a claim whose outcome was unknown.
  if (owner == session_ && !names_.contains(name)) return on_missing(name);
  NameCache::Entry found{.address = std::move(record->address),
                         .owner = owner.to_string(),
                         .version = (*entry)->version,
                         .resolved_at = clock_.now()};
  const auto live = live_.find(found.owner);
  if (owner.birthdate == 0 || (live != live_.end() && is_current(live->second)))
    return finish_lookup(name, std::move(found));
  calls_.add([self = shared_from_this(), name, owner, found = std::move(found),
              is_relocatable = record->relocatable] {
    self->store_->get(session_key(owner), [self, name, found, is_relocatable](auto session) {
      self->on_session_read(name, found, is_relocatable, std::move(session));
    });
  });
}

void Registry::on_session_read(const std::string& name, const NameCache::Entry& found,
                               bool is_relocatable, Result<std::optional<StoreEntry>> session) {
  const StateChange change(mutex_, calls_);
  if (!session) return finish_lookup(name, unexpected(std::move(session).error()));
  if (!*session && is_relocatable)
    return finish_lookup(name, fail(ErrorCode::relocation_in_progress));
  if (!*session) return on_missing(name);
  if (!lookups_.at(name).is_outdated) live_[found.owner] = found.resolved_at;
  finish_lookup(name, found);
}

void Registry::on_missing(const std::string& name) {
  calls_.add([self = shared_from_this(), name] {
    self->lease_->check([self, name](const Result<NodeSession>& session) {
      const StateChange change(self->mutex_, self->calls_);
      if (!session) return self->finish_lookup(name, unexpected(session.error().clone()));
      Lookup& lookup = self->lookups_.at(name);
      if (lookup.session != *session) return self->missing_.push_back(name);
      // An actor may have started since the request was sent.
      const auto asked = lookup.waiting.begin() + static_cast<std::ptrdiff_t>(lookup.asked);
      std::vector<Callback<Address>> later(asked, lookup.waiting.end());
      lookup.waiting.erase(asked, lookup.waiting.end());
      self->finish_lookup(name, unexpected(errors::actor_not_found(name)));
      if (later.empty()) return;
      self->lookups_[name].waiting = std::move(later);
      self->look_up(name);
    });
  });
}

void Registry::finish_lookup(const std::string& name, Result<NameCache::Entry> found) {
  const auto lookup = lookups_.extract(name);
  for (auto& done : lookup.mapped().waiting) {
    if (found)
      calls_.complete<Address>(std::move(done), found->address);
    else
      calls_.complete<Address>(std::move(done), unexpected(found.error().clone()));
  }
  if (!found || lookup.mapped().is_outdated || lookup.mapped().changed > found->version) return;
  cache_.insert(name, *std::move(found));
}

void Registry::forget(const Address& address) {
  MutexLock lock(mutex_);
  const std::string name(address.name());
  const auto* found = cache_.find(name);
  if (found && found->address.text() == address.text()) cache_.erase(name);
}

void Registry::forget_node(std::string_view host_port) {
  MutexLock lock(mutex_);
  cache_.erase_if([&](const auto& entry) { return entry.address.host_port() == host_port; });
  const std::string prefix = std::string(host_port) + "/";
  std::erase_if(live_, [&](const auto& session) { return session.first.starts_with(prefix); });
}

void Registry::forget_resolved() {
  cache_.clear();
  live_.clear();
  for (auto& [name, lookup] : lookups_) lookup.is_outdated = true;
}

void Registry::on_change(const StoreChange& change) {
  MutexLock lock(mutex_);
  const std::string_view key = change.entry.key;
  const bool is_session = key.starts_with(kSessionPrefix);
  if (change.kind == StoreChange::Kind::reset) {
    is_doubtful_ = true;
    return forget_resolved();
  }
  if (key.starts_with(kActorPrefix)) {
    const std::string name(key.substr(kActorPrefix.size()));
    const auto* found = cache_.find(name);
    if (found && found->version < change.entry.version) cache_.erase(name);
    if (const auto lookup = lookups_.find(name); lookup != lookups_.end())
      lookup->second.changed = change.entry.version;
    return;
  } else if (is_session && change.kind == StoreChange::Kind::removed) {
    const std::string session(key.substr(kSessionPrefix.size()));
    live_.erase(session);
    cache_.erase_if([&](const auto& entry) { return entry.owner == session; });
    for (auto& [name, lookup] : lookups_) lookup.is_outdated = true;
  }
}

}  // namespace goakt::cluster
