#include "goakt/cluster/core/registry.h"
#include "goakt/cluster/core/registry_records.h"

#include <algorithm>
#include <chrono>
#include <utility>

// The part of the registry that keeps the names of this node when its session has ended or the
// store has lost records.

namespace goakt::cluster {

namespace {

using std::chrono::seconds;

constexpr const char* kIdentityKey = "goaktd.store";
// If the store cannot report changes, the records of this node are read in rounds of several steps.
constexpr Duration kCheckInterval = seconds(5);
constexpr std::size_t kCheckSteps = 10;

Error suspended() {
  return Error(ErrorCode::cluster_quorum,
               "the store of the cluster does not respond; names cannot be claimed");
}

}  // namespace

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
      found->second.version != version)
    return;
  Name& state = found->second;
  // If clocks differ, both sides of a split can give the same version to different records.
  if (*entry && (*entry)->version == version && (*entry)->value == state.value) return;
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

}  // namespace goakt::cluster
