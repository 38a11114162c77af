#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/quota.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/names/address_cache.h"
#include "goakt/cluster/names/claims.h"
#include "goakt/cluster/names/registry_session.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

namespace goakt::cluster {

// Resolves an actor name to an address. It looks among the names that this node owns, then in the
// AddressCache, and then in the registry's store. Concurrent lookups of the same name share their
// requests.
//
// An address stays cached until the actor's node denies having the actor, the store reports that
// the actor's record was removed, or the session of the actor's node ends. If a cached address was
// last confirmed more than cache_time() ago, a lookup first asks the actor's node to confirm it;
// this does not involve the store.
//
// If Options::trusts_gossip is set, a departed node's session is about to be ended. A lookup that
// reads a record of such a node therefore fails with relocation_in_progress.
class GOAKT_INTERNAL_API Lookup {
 public:
  // The options for resolving actor names, such as the limit on concurrent lookups. The fields are
  // documented in RegistryOptions.
  struct Options {
    std::size_t max_lookups;
    bool trusts_gossip;
    std::function<std::shared_ptr<RemoteRoute>(const Address&)> route_to;
    std::function<void(const Address&, Callback<bool>)> has_actor;
  };

  Lookup(coro::Strand& strand, Store& store, Session& session, Claims& claims, AddressCache& cache,
         Options options);

  // Returns the address of the actor with that name, on whichever node it runs. Errors:
  // actor_not_found, relocation_in_progress (its node has left or failed, and another one may start
  // it), quarantined, held_off, or an error of the store.
  coro::Task<Result<Address>> resolve(std::string name);
  // As resolve(), for a name that this node would claim if it were free. If nothing is known about
  // it, the claim takes the place of the read, and the record that refuses it is the answer.
  // Returns nothing if the name has been claimed. Further errors: those of Claims::claim.
  coro::Task<Result<std::optional<Address>>> claim_or_resolve(ActorRecord record);
  // Returns the record as it is stored. Errors: actor_not_found, or an error of the store.
  coro::Task<Result<ActorRecord>> read_record(std::string name);
  // Returns a cached address that is confirmed. Thread-safe, and the only function that may be
  // called outside the strand.
  std::optional<Address> cached(const std::string& name);
  // Caches the address at which another goaktd has just activated a grain.
  void remember(const std::string& name, const Address& address);

  // Drops a resolved address, because its node says that it has no such actor.
  void forget(const Address& address);
  void forget_name(const std::string& name);
  // Drop the names of a node, or of a session as text. The cost does not depend on their number.
  void forget_node(const NodeAddress& node);
  void forget_session(const std::string& session);
  void forget_all();

 private:
  using Owner = AddressCache::Owner;

  struct Request {
    // The calls that have arrived since the current read was sent.
    coro::Waiters<Address> next = {};
    // The name may have changed since then, so the result is not cached.
    bool is_outdated = false;
  };

  // The result of reading an actor's registry record: the actor's address, the session of its node,
  // and the time of the read.
  struct Found {
    Address address;
    NodeSession owner;
    TimePoint read_at;
  };

  // Resolves the name until no call waits for it.
  coro::Task<> serve(std::string name, Request& request);
  // Returns the actor of the record that has refused a claim.
  coro::Task<Result<Address>> find_behind(const std::string& name, const StoreEntry& obstacle,
                                          Request& request);
  // Returns the cached address if its node still has the actor.
  coro::Task<std::optional<Address>> confirm(const std::string& name, Request& request);
  coro::Task<Result<Found>> find(const std::string& name, Request& request);
  // Returns nothing if the store has no record of a running actor or of one that will be relocated.
  coro::Task<Result<std::optional<Found>>> read(const std::string& name, Request& request);
  // The same for an entry that the store has returned.
  coro::Task<Result<std::optional<Found>>> examine(const std::string& name, const StoreEntry& entry,
                                                   Request& request);

  // -- The cache

  // For how long an address, or a session, counts as confirmed.
  Duration cache_time() const;
  void keep(const std::string& name, const Found& found);
  std::shared_ptr<const RemoteActor> with_route(const Address& address) const;
  coro::Task<> prefetch(std::string name);
  // Adds the owner if it is unknown.
  std::shared_ptr<Owner> owner_of(const NodeSession& session);
  // Checks that the session lasts, for as long as the cache has names of it.
  coro::Task<> follow(NodeSession session, std::shared_ptr<Owner> owner);
  void forget_owners(const std::function<bool(const std::string& session)>& predicate);

  coro::Strand& strand_;
  Store& store_;
  Session& session_;
  Claims& claims_;
  AddressCache& cache_;
  const Options options_;

  Quota waiting_;
  std::unordered_map<std::string, Request> requests_;
  // By session, as text. The owner of each entry of the cache is here, unless it is forgotten.
  std::map<std::string, std::shared_ptr<Owner>> owners_;
};

}  // namespace goakt::cluster
