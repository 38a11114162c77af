#include "goakt/base/errors.h"
#include "goakt/cluster/core/registry.h"
#include "goakt/cluster/core/registry_records.h"

#include <algorithm>
#include <chrono>
#include <utility>

// The part of the registry that resolves names and caches them.

namespace goakt::cluster {

namespace {

using std::chrono::seconds;

// Used if the store cannot report changes.
constexpr Duration kMaxCacheAge = seconds(5);
// Moves are announced by their source, not by the store, and an announcement can be lost.
constexpr Duration kMaxWatchedCacheAge = std::chrono::minutes(10);

}  // namespace

void Registry::resolve(const std::string& name, Callback<Address> done) {
  const StateChange change(mutex_, calls_);
  // An actor that is leaving this node may already run on another one, after a split.
  if (const auto own = names_.find(name);
      own != names_.end() && own->second.phase != Phase::claiming && !own->second.is_leaving)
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
  if (!*entry) return on_missing(name);
  const std::string* const restored = find_restored(name, (*entry)->value);
  auto record = ActorRecord::decode(restored != nullptr ? *restored : (*entry)->value);
  if (!record) return on_missing(name);
  const NodeSession owner = record->owner;
  if (owner == session_) {
    const auto own = names_.find(name);
    // The record is left of a claim whose outcome was unknown, or has been replaced since.
    if (own == names_.end())
      return lookups_.at(name).is_outdated ? look_up(name) : on_missing(name);
    if (own->second.is_leaving && record->relocatable)
      return finish_lookup(name, fail(ErrorCode::relocation_in_progress));
  }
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

void Registry::forget_resolved(const std::string& name) {
  cache_.erase(name);
  if (const auto lookup = lookups_.find(name); lookup != lookups_.end())
    lookup->second.is_outdated = true;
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
