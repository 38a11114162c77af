#include "goakt/cluster/core/registry.h"

#include "goakt/base/errors.h"
#include "goakt/cluster/core/registry_records.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

using std::chrono::seconds;

// A write whose outcome is unknown may still be applied within this time.
constexpr Duration kSearchInterval = seconds(5);
constexpr int kSearches = 6;

Error outdated_move() {
  return Error(ErrorCode::actor_already_exists,
               "the record of the actor has changed since its move began");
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
  if (!watch_) ended_.clear();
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
        replaced, false);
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
    withdraw(*claim);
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
  if (find_restored(claim->name, other.value) != nullptr)
    return reject(claim, errors::actor_already_exists(claim->name));  // It runs on its source.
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
    withdraw(*claim);
    return reject(claim, session ? not_ready() : session.error().clone());
  }
  Name& state = names_.at(claim->name);
  state.phase = Phase::held;
  state.version = version;
  state.value = claim->value;
  if (const auto search = searches_.find(claim->name); search != searches_.end())
    search->second.restored.clear();
  obstacles_.erase(claim->name);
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
  if (owner->has_value() && claim->mode == ClaimMode::take_back && options_.admit)
    return take_back_if_unused(claim, version);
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
  Search& search = searches_[name];
  search.next = clock_.now();
  search.reads = 0;
  search.is_offered = state.phase == Phase::claiming && state.is_relocated;
}

void Registry::withdraw(const Claim& claim) {
  withdraw(claim.name);
  if (claim.mode == ClaimMode::claim) return;
  searches_.at(claim.name).restored[claim.value] =
      claim.mode == ClaimMode::take_over ? names_.at(claim.name).previous : claim.value;
}

const std::string* Registry::find_restored(const std::string& name, const std::string& left) const {
  const auto search = searches_.find(name);
  if (search == searches_.end()) return nullptr;
  const auto found = search->second.restored.find(left);
  return found == search->second.restored.end() ? nullptr : &found->second;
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
  const StoreEntry& left = **entry;
  std::string replacement;
  if (const std::string* restored = find_restored(name, left.value))
    replacement = *restored;
  else if (search->second.is_offered && record->relocatable)
    replacement = ownerless(left.value);
  if (replacement == left.value) return;
  // The next search shows whether this succeeds.
  calls_.add([self = shared_from_this(), name, replacement, version = left.version] {
    if (replacement.empty())
      self->store_->remove(actor_key(name), version, [](const auto&) {});
    else
      self->store_->replace(actor_key(name), replacement, version, [](const auto&) {});
  });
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

void Registry::prepare_offer(const std::string& name) {
  MutexLock lock(mutex_);
  const auto found = names_.find(name);
  if (found == names_.end()) return;
  found->second.is_leaving = true;
  forget_resolved(name);
}

void Registry::offer(const std::string& name, Callback<std::optional<std::string>> done) {
  prepare_offer(name);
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
  calls_.add([self = shared_from_this(), name, own = Expected(state.version, state.value),
              offered = state.is_offered ? ownerless(state.value) : state.restored] {
    auto done = [self, name](auto written) { self->on_removed(name, std::move(written)); };
    if (offered.empty())
      self->store_->remove(actor_key(name), own, std::move(done));
    else if (own.version == 0 && self->options_.admit)
      self->store_->create(actor_key(name), offered, {}, std::move(done));
    else
      self->store_->replace(actor_key(name), offered, own, std::move(done));
  });
}

void Registry::on_removed(const std::string& name, Result<StoreWrite> written) {
  const StateChange change(mutex_, calls_);
  // An offer is also made if the store has lost the record.
  if (written && !written->applied &&
      (is_same_actor(ActorRecord::decode(written->entry.value), names_.at(name).value) ||
       (options_.admit && written->entry.version == 0))) {
    Name& state = names_.at(name);
    state.version = written->entry.version;
    if (state.version != 0) state.value = written->entry.value;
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
  if (item.mapped().is_leaving) forget_resolved(name);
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

}  // namespace goakt::cluster
