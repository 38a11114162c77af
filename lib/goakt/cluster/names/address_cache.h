#pragma once

#include "goakt/actor/message/remote_actor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Caches the addresses of actors by name, each with the RemoteRoute through which messages are sent
// to that address. The class Lookup adds an entry when it has resolved a name, and the threads that
// send messages read the entries. Thread-safe; threads that send to different names rarely contend
// for a lock.
class GOAKT_INTERNAL_API AddressCache {
 public:
  // A validity flag for all cached addresses of the actors on one node. Their cache entries share
  // this object, so when that node's session ends, all of them are invalidated at once, without a
  // scan of the cache.
  struct Owner {
    // Until then, its entries are found although they are not confirmed.
    std::atomic<TimePoint> trusted_until{TimePoint::min()};
    // Its entries are void.
    std::atomic<bool> is_forgotten{false};
  };

  struct Entry {
    std::shared_ptr<const RemoteActor> actor;
    std::shared_ptr<const Owner> owner;
    TimePoint confirmed_until = TimePoint::min();
  };

  // The capacity is divided among the shards, each of which has room for at least one entry.
  AddressCache(Clock& clock, std::size_t capacity);

  // Allocates nothing.
  CachedActor find(std::string_view name);

  void insert(std::string_view name, Entry entry);
  // Does nothing if the name has no entry.
  void confirm(std::string_view name, TimePoint until);
  void erase(std::string_view name);
  // Frees the entries that are void. Otherwise they stay until they are looked up or evicted.
  void erase_forgotten();
  void clear();

 private:
  struct alignas(64) Shard {
    explicit Shard(std::size_t capacity) : entries(capacity, Limit::name_cache) {}

    Mutex mutex;
    LruCache<Entry> entries GOAKT_GUARDED_BY(mutex);
  };

  Shard& shard_of(std::string_view name);

  Clock& clock_;
  // Constant after the constructor.
  std::vector<std::unique_ptr<Shard>> shards_;
};

}  // namespace goakt::cluster
