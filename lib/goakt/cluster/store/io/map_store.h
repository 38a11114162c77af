#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/goakt_version.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/entry_group.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/cluster/store/store.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::dmap {
class MapService;
}

namespace goakt::cluster {

// The map that contains all data of a cluster. GoAkt's nodes use the same one.
inline constexpr std::string_view kMapName = "goakt.dmap";

// Returns the partition of a key in that map.
GOAKT_INTERNAL_API std::size_t partition_of_key(std::size_t partitions, std::string_view key);

// For dmap::Config::group_of: the records of actors and of grains are grouped by their OwnerLabel.
GOAKT_INTERNAL_API std::optional<dmap::EntryGroup> group_of_record(std::string_view key,
                                                                   std::string_view value);

struct MapStoreOptions {
  // The number of partitions of the map.
  std::size_t partitions = 271;
  Duration read_timeout = std::chrono::seconds(1);
  Duration write_timeout = std::chrono::seconds(1);
  // While this fails, so do all calls. What the losing side of a split wrote would replace the
  // entries of the winning side when the map merges.
  std::function<Status()> check = [] { return Status(); };
  // With 4.6, records of actors and grains are replaced and removed under GoAkt's locks.
  GoaktVersion goakt_version = GoaktVersion::v4_4;
};

// The implementation of Store that keeps its entries in the distributed map, in the memory of the
// cluster's members. The version of an entry is its timestamp. Watches are not supported.
//
// Each key is owned by one member, which executes all operations on it. Reads therefore return the
// latest write, and conditional writes are atomic, as long as all members agree on the owners. If
// the network splits, they do not agree, so an entry can be lost or can have a different value on
// each side.
class GOAKT_INTERNAL_API MapStore final : public Store {
 public:
  // Sends an encoded request to the own member, as dmap::MapService::call does.
  using Send = std::function<void(std::string request, Duration timeout, Callback<dmap::Reply>)>;

  MapStore(Send send, MapStoreOptions options);
  // Stop the service before the store is destroyed, which ends the open calls.
  MapStore(std::shared_ptr<dmap::MapService> service, MapStoreOptions options);
  ~MapStore() override;

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override;
  void create(std::string key, std::string value, Duration ttl, Callback<StoreWrite> done) override;
  void create_expiring(std::string key, std::string value, Duration ttl,
                       Callback<StoreWrite> done) override;
  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override;
  // Finds the guard, after the write, if this member has a backup of it. That needs no round trip.
  void put_guarded(std::string key, std::string value, Expected expected, std::string guard,
                   Callback<StoreWrite> done) override;
  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override;
  void renew(std::string key, Callback<bool> done) override;
  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override;
  void scan(StoreScan request, Callback<StorePage> done) override;
  Partitioning partitioning() const override;
  void checksum(std::size_t partition, OwnerLabel owner,
                Callback<std::optional<std::uint64_t>> done) override;
  void increment(std::string key, Callback<std::uint64_t> done) override;
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

 private:
  // Sends a request to the own member. `done` gets error replies as errors.
  void call(std::initializer_list<std::string_view> request, Duration timeout,
            Callback<dmap::Reply> done);
  // The same for an encoded request.
  void call_encoded(std::string request, Duration timeout, Callback<dmap::Reply> done);
  // The same for a request that replaces or removes the entry `key`. Holds the lock of the entry
  // meanwhile, if it has one.
  void change(const std::string& key, std::initializer_list<std::string_view> request,
              Callback<dmap::Reply> done);
  // Passes the reply to a conditional write on.
  static void finish_write(const std::string& key, const Callback<StoreWrite>& done,
                           Result<dmap::Reply> reply);

  const Send send_;
  const MapStoreOptions options_;
  Mutex mutex_;
  // Of the keys that were created with a ttl.
  std::unordered_map<std::string, Duration> ttls_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
