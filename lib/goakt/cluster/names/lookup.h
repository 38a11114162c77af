#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/quota.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/names/claims.h"
#include "goakt/cluster/names/name_cache.h"
#include "goakt/cluster/names/session.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::cluster {

// Finds the address of a name: among the claims of this node, in the cache, or in the store.
// Concurrent lookups of a name share their requests.
//
// A cached name is dropped when the store reports the removal of its record or the end of its
// owner's session. If the store has no watch, it expires after kCacheTime, and the names of a node
// that has departed are not resolved while its session is being ended.
class GOAKT_API Lookup {
 public:
  // See RegistryOptions for the last three arguments.
  Lookup(coro::Strand& strand, Store& store, Session& session, const Claims& claims,
         std::size_t cache_size, std::size_t max_lookups, bool trusts_gossip);

  // Returns the address of the actor with that name, on whichever node it runs. Errors:
  // actor_not_found, relocation_in_progress (its node has left or failed, and another one may start
  // it), quarantined, held_off, or an error of the store.
  coro::Task<Result<Address>> resolve(std::string name);
  // Thread-safe, and the only function that may be called outside the strand.
  std::optional<Address> cached(const std::string& name);

  // Drops a resolved address, because its node says that it has no such actor.
  void forget(const Address& address);
  void forget_name(const std::string& name);
  // Drop the names of a node, or of a session as text.
  void forget_node(const NodeAddress& node);
  void forget_session(const std::string& session);
  void forget_all();

 private:
  struct Request {
    // The calls that have arrived since the current read was sent.
    coro::Waiters<Address> next = {};
    // The name may have changed since then, so the result is not cached.
    bool is_outdated = false;
  };

  // A part of the cache. Senders to different names rarely share a lock.
  struct alignas(64) Shard {
    explicit Shard(std::size_t capacity) : cache(capacity) {}

    Mutex mutex;
    NameCache cache GOAKT_GUARDED_BY(mutex);
  };

  // Reads the name until no call waits for it.
  coro::Task<> serve(std::string name, Request& request);
  coro::Task<Result<NameCache::Entry>> find(const std::string& name, Request& request);
  // Returns nothing if the store has no record of a running actor or of one that will be relocated.
  coro::Task<Result<std::optional<NameCache::Entry>>> read(const std::string& name,
                                                           Request& request);
  bool is_fresh(TimePoint read_at) const;
  void outdate_requests();
  Shard& shard_of(const std::string& name);
  void forget_if(const std::function<bool(const NameCache::Entry&)>& predicate);

  coro::Strand& strand_;
  Store& store_;
  Session& session_;
  const Claims& claims_;
  const bool trusts_gossip_;

  Quota waiting_;
  std::unordered_map<std::string, Request> requests_;
  // Sessions, as text, and when they were last seen to last.
  std::unordered_map<std::string, TimePoint> live_;

  // Constant after the constructor.
  std::vector<std::unique_ptr<Shard>> shards_;
};

}  // namespace goakt::cluster
