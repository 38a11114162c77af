#include "goakt/cluster/names/lookup.h"

#include "goakt/base/errors.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/wire/grain_message.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

Lookup::Lookup(coro::Strand& strand, Store& store, Session& session, const Claims& claims,
               std::size_t cache_size, std::size_t max_lookups, bool trusts_gossip)
    : strand_(strand),
      store_(store),
      session_(session),
      claims_(claims),
      trusts_gossip_(trusts_gossip),
      waiting_(Limit::name_lookups, max_lookups) {
  constexpr std::size_t kShards = 32;
  while (shards_.size() < kShards) shards_.push_back(std::make_unique<Shard>(cache_size / kShards));
}

coro::Task<Result<Address>> Lookup::resolve(std::string name) {
  if (auto own = claims_.address_of(name)) co_return *std::move(own);
  if (auto known = cached(name)) co_return *std::move(known);
  const Quota::Share share = waiting_.take();
  if (!share) co_return fail(ErrorCode::mailbox_full, "too many lookups of names are waiting");
  const auto [request, is_new] = requests_.try_emplace(name);
  auto found = request->second.next.add();
  if (is_new) strand_.start(serve(name, request->second));
  co_return co_await found;
}

coro::Task<> Lookup::serve(std::string name, Request& request) {
  while (!request.next.empty()) {
    coro::Waiters<Address> asked = std::exchange(request.next, {});
    auto found = co_await find(name, request);
    Result<Address> result = fail(ErrorCode::internal);
    bool is_current = !request.is_outdated;
    if (found) {
      result = found->address;
      Shard& shard = shard_of(name);
      MutexLock lock(shard.mutex);
      // A Go node passes a call back if it does not have the grain, and reports nothing.
      if (is_current && !wire::is_go_grain(found->address))
        shard.cache.insert(name, *std::move(found));
    } else {
      // The actor may have started since the request was sent. Other errors end all calls.
      is_current = !found.error().is(ErrorCode::actor_not_found);
      result = unexpected(std::move(found).error());
    }
    asked.finish(strand_, result);
    if (is_current) request.next.finish(strand_, result);
  }
  requests_.erase(name);
}

coro::Task<Result<NameCache::Entry>> Lookup::find(const std::string& name, Request& request) {
  for (;;) {
    request.is_outdated = false;
    const NodeSession session = session_.id();
    const bool was_open = session_.is_store_open();
    GOAKT_CO_TRY(auto found, co_await read(name, request));
    if (found) co_return *std::move(found);
    // A missing record proves nothing if the store has lost its data. For a grain, the claim that
    // follows finds that out.
    if (name.starts_with(GrainId::kPathPrefix)) co_return unexpected(errors::actor_not_found(name));
    GOAKT_CO_TRY(const NodeSession held, co_await session_.check());
    if (was_open && held == session) co_return unexpected(errors::actor_not_found(name));
    co_await session_.next_retry();
  }
}

coro::Task<Result<std::optional<NameCache::Entry>>> Lookup::read(const std::string& name,
                                                                 Request& request) {
  GOAKT_CO_TRY(const auto entry, co_await store_.get(actor_key(name)));
  if (!entry) co_return std::nullopt;
  auto record = ActorRecord::decode(claims_.corrected(name, entry->value));
  if (!record) co_return std::nullopt;
  if (record->owner == session_.id()) {
    // The record is that of an actor that has left since the request, or of a failed claim.
    if (!claims_.contains(name) && std::exchange(request.is_outdated, false))
      co_return co_await read(name, request);
    if (!claims_.contains(name)) co_return std::nullopt;
    if (claims_.is_leaving(name) && record->relocatable)
      co_return fail(ErrorCode::relocation_in_progress);
  }
  NameCache::Entry found{record->address, record->owner.to_string(), strand_.now()};
  const auto live = live_.find(found.owner);
  if (!record->owner.is_goaktd() || (live != live_.end() && is_fresh(live->second)))
    co_return found;
  GOAKT_CO_TRY(const bool has_ended, co_await session_.has_ended(record->owner));
  if (has_ended) GOAKT_CO_CHECK(claims_.check_restart(*record));
  if (has_ended && record->relocatable) co_return fail(ErrorCode::relocation_in_progress);
  if (has_ended) co_return std::nullopt;
  // No watch will report the end of a departed node's session, so the address would outlast it in
  // the cache.
  if (trusts_gossip_ && record->owner.node != session_.id().node) {
    GOAKT_CO_TRY(const auto members, co_await session_.members());
    if (std::ranges::count(members, record->owner.node) == 0)
      co_return fail(ErrorCode::relocation_in_progress);
  }
  if (!request.is_outdated) live_[found.owner] = found.resolved_at;
  co_return found;
}

// -- The cache

bool Lookup::is_fresh(TimePoint read_at) const {
  return strand_.now() - read_at < (session_.has_watch() ? kWatchedCacheTime : kCacheTime);
}

Lookup::Shard& Lookup::shard_of(const std::string& name) {
  return *shards_[std::hash<std::string>()(name) % shards_.size()];
}

std::optional<Address> Lookup::cached(const std::string& name) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  const NameCache::Entry* const found = shard.cache.find(name);
  if (found == nullptr || !is_fresh(found->resolved_at)) return std::nullopt;
  return found->address;
}

void Lookup::forget(const Address& address) {
  const auto forget_as = [&](const std::string& name) {
    const auto known = cached(name);
    if (!known || known->text() == address.text()) forget_name(name);
  };
  forget_as(std::string(address.name()));
  // GoAkt 4.6 registers children under their qualified names.
  if (address.has_parent()) forget_as(std::string(address.qualified_name()));
}

void Lookup::forget_name(const std::string& name) {
  if (const auto request = requests_.find(name); request != requests_.end())
    request->second.is_outdated = true;
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  shard.cache.erase(name);
}

void Lookup::forget_node(const NodeAddress& node) {
  outdate_requests();
  const std::string prefix = node.text() + "/";
  std::erase_if(live_, [&](const auto& session) { return session.first.starts_with(prefix); });
  forget_if([&](const auto& entry) { return entry.address.host_port() == node.text(); });
}

void Lookup::forget_session(const std::string& session) {
  outdate_requests();
  live_.erase(session);
  forget_if([&](const auto& entry) { return entry.owner == session; });
}

void Lookup::forget_all() {
  outdate_requests();
  live_.clear();
  forget_if([](const auto&) { return true; });
}

void Lookup::forget_if(const std::function<bool(const NameCache::Entry&)>& predicate) {
  for (const auto& owned : shards_) {
    Shard& shard = *owned;
    MutexLock lock(shard.mutex);
    shard.cache.erase_if(predicate);
  }
}

void Lookup::outdate_requests() {
  for (auto& [name, request] : requests_) request.is_outdated = true;
}

}  // namespace goakt::cluster
