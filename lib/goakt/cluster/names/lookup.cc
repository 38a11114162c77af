#include "goakt/cluster/names/lookup.h"

#include "goakt/base/errors.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/wire/grain_message.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

Lookup::Lookup(coro::Strand& strand, Store& store, Session& session, Claims& claims,
               AddressCache& cache, Options options)
    : strand_(strand),
      store_(store),
      session_(session),
      claims_(claims),
      cache_(cache),
      options_(std::move(options)),
      waiting_(Limit::name_lookups, options_.max_lookups) {}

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

coro::Task<Result<std::optional<Address>>> Lookup::claim_or_resolve(ActorRecord record) {
  const std::string name = record.name();
  Result<Address> other = Address();
  // Each write that fails causes further reads, so a store in trouble gets none for a lookup.
  if (!session_.can_claim() || claims_.has_doubts() || claims_.contains(name) ||
      requests_.contains(name) || cache_.find(name).actor) {
    other = co_await resolve(name);
  } else {
    Request& request = requests_[name];
    auto obstacle = co_await claims_.claim_if_free(std::move(record));
    if (obstacle && *obstacle) other = co_await find_behind(name, **obstacle, request);
    // The calls that have arrived meanwhile need a read of their own.
    if (request.next.empty())
      requests_.erase(name);
    else
      strand_.start(serve(name, request));
    if (!obstacle) co_return unexpected(std::move(obstacle).error());
    if (!*obstacle) co_return std::nullopt;
  }
  GOAKT_CO_TRY(Address address, std::move(other));
  co_return std::optional(std::move(address));
}

coro::Task<Result<ActorRecord>> Lookup::read_record(std::string name) {
  GOAKT_CO_TRY(const auto entry, co_await store_.get(actor_key(name)));
  auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  if (!record) co_return unexpected(errors::actor_not_found(name));
  co_return *std::move(record);
}

coro::Task<Result<Address>> Lookup::find_behind(const std::string& name, const StoreEntry& obstacle,
                                                Request& request) {
  GOAKT_CO_TRY(const auto found, co_await examine(name, obstacle, request));
  if (!found) co_return unexpected(errors::actor_not_found(name));
  if (!request.is_outdated) keep(name, *found);
  co_return found->address;
}

coro::Task<> Lookup::serve(std::string name, Request& request) {
  while (!request.next.empty()) {
    coro::Waiters<Address> asked = std::exchange(request.next, {});
    const std::optional<Address> confirmed = co_await confirm(name, request);
    if (confirmed) {
      asked.finish(strand_, *confirmed);
      request.next.finish(strand_, *confirmed);
      break;
    }
    auto found = co_await find(name, request);
    Result<Address> result = fail(ErrorCode::internal);
    bool is_current = !request.is_outdated;
    if (found) {
      result = found->address;
      if (is_current) keep(name, *found);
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

coro::Task<std::optional<Address>> Lookup::confirm(const std::string& name, Request& request) {
  const auto known = cache_.find(name).actor;
  if (!known || !options_.has_actor || NodeAddress::of(known->address) == session_.id().node)
    co_return std::nullopt;
  request.is_outdated = false;
  const TimePoint asked_at = strand_.now();
  auto question = strand_.call<bool>(std::bind_front(options_.has_actor, known->address));
  const Result<bool> has_actor = co_await question;
  if (request.is_outdated || !has_actor.value_or(false)) {
    cache_.erase(name);
    co_return std::nullopt;
  }
  cache_.confirm(name, asked_at + cache_time());
  co_return known->address;
}

coro::Task<Result<Lookup::Found>> Lookup::find(const std::string& name, Request& request) {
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

coro::Task<Result<std::optional<Lookup::Found>>> Lookup::read(const std::string& name,
                                                              Request& request) {
  GOAKT_CO_TRY(const auto entry, co_await store_.get(actor_key(name)));
  if (!entry) co_return std::nullopt;
  co_return co_await examine(name, *entry, request);
}

coro::Task<Result<std::optional<Lookup::Found>>> Lookup::examine(const std::string& name,
                                                                 const StoreEntry& entry,
                                                                 Request& request) {
  auto record = ActorRecord::decode(claims_.corrected(name, entry.value));
  if (!record) co_return std::nullopt;
  if (record->owner == session_.id()) {
    // The record is that of an actor that has left since the request, or of a failed claim.
    if (!claims_.contains(name) && std::exchange(request.is_outdated, false))
      co_return co_await read(name, request);
    if (!claims_.contains(name)) co_return std::nullopt;
    if (claims_.is_leaving(name) && record->relocatable)
      co_return fail(ErrorCode::relocation_in_progress);
  }
  Found found{record->address, record->owner, strand_.now()};
  const auto owner = owners_.find(found.owner.to_string());
  if (!record->owner.is_goaktd() ||
      (owner != owners_.end() && found.read_at < owner->second->trusted_until.load()))
    co_return found;
  GOAKT_CO_TRY(const bool has_ended, co_await session_.has_ended(record->owner));
  if (has_ended) GOAKT_CO_CHECK(claims_.check_restart(*record));
  if (has_ended && record->relocatable) co_return fail(ErrorCode::relocation_in_progress);
  if (has_ended) co_return std::nullopt;
  // No watch will report the end of a departed node's session, so the address would outlast it in
  // the cache.
  if (options_.trusts_gossip && record->owner.node != session_.id().node) {
    GOAKT_CO_TRY(const auto members, co_await session_.members());
    if (std::ranges::count(members, record->owner.node) == 0)
      co_return fail(ErrorCode::relocation_in_progress);
  }
  if (!request.is_outdated) owner_of(found.owner)->trusted_until = found.read_at + cache_time();
  co_return found;
}

// -- The cache

Duration Lookup::cache_time() const {
  return session_.has_watch() ? kWatchedCacheTime : kCacheTime;
}

std::optional<Address> Lookup::cached(const std::string& name) {
  const CachedActor known = cache_.find(name);
  if (!known.is_confirmed) return std::nullopt;
  return known.actor->address;
}

void Lookup::keep(const std::string& name, const Found& found) {
  // A Go node passes a call back if it does not have the grain, and reports nothing.
  if (wire::is_go_grain(found.address)) return;
  cache_.insert(name,
                {with_route(found.address), owner_of(found.owner), found.read_at + cache_time()});
}

std::shared_ptr<const RemoteActor> Lookup::with_route(const Address& address) const {
  return std::make_shared<const RemoteActor>(RemoteActor{address, options_.route_to(address)});
}

void Lookup::remember(const std::string& name, const Address& address) {
  forget_name(name);
  const std::string prefix = NodeAddress::of(address).text() + "/";
  const auto owner = owners_.lower_bound(prefix);
  // Only a record tells the session of that node.
  if (owner == owners_.end() || !owner->first.starts_with(prefix))
    return strand_.start(prefetch(name));
  // The entry is not confirmed, because the end of the grain may have been reported already.
  cache_.insert(name, {with_route(address), owner->second});
}

coro::Task<> Lookup::prefetch(std::string name) {
  static_cast<void>(co_await resolve(std::move(name)));
}

std::shared_ptr<Lookup::Owner> Lookup::owner_of(const NodeSession& session) {
  std::shared_ptr<Owner>& owner = owners_[session.to_string()];
  if (owner) return owner;
  owner = std::make_shared<Owner>();
  strand_.start(follow(session, owner));
  return owner;
}

coro::Task<> Lookup::follow(NodeSession session, std::shared_ptr<Owner> owner) {
  for (;;) {
    // The rest of the time is for the read.
    co_await strand_.sleep(cache_time() * 4 / 5);
    if (owner->is_forgotten) co_return;
    // Only `owners_` and this coroutine refer to an owner without entries.
    if (owner.use_count() == 2) break;
    if (!session.is_goaktd()) continue;
    const TimePoint read_at = strand_.now();
    const Result<bool> has_ended = co_await has_session_ended(store_, session);
    if (owner->is_forgotten) co_return;
    if (!has_ended) continue;
    if (*has_ended) co_return forget_session(session.to_string());
    owner->trusted_until = read_at + cache_time();
  }
  owners_.erase(session.to_string());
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
  cache_.erase(name);
}

void Lookup::forget_node(const NodeAddress& node) {
  const std::string prefix = node.text() + "/";
  forget_owners([&](const std::string& session) { return session.starts_with(prefix); });
}

void Lookup::forget_session(const std::string& session) {
  forget_owners([&](const std::string& other) { return other == session; });
}

void Lookup::forget_all() {
  forget_owners([](const std::string&) { return true; });
}

void Lookup::forget_owners(const std::function<bool(const std::string& session)>& predicate) {
  for (auto& [name, request] : requests_) request.is_outdated = true;
  std::erase_if(owners_, [&](const auto& item) {
    if (!predicate(item.first)) return false;
    item.second->is_forgotten = true;
    return true;
  });
}

}  // namespace goakt::cluster
