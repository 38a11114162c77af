#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/io/shared_leases.h"
#include "goakt/cluster/store/store.h"
#include "goakt/net/etcd/etcd_client.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt::cluster {

// The implementation of Store that keeps its entries in etcd. Reads are linearizable, even during a
// network partition. The time to live of an entry is implemented with an etcd lease.
class GOAKT_INTERNAL_API EtcdStore : public Store {
 public:
  // All keys begin with `prefix`, which separates the clusters that share an etcd. Does not connect
  // before the first call.
  EtcdStore(etcd::Options options, std::string prefix)
      : EtcdStore(std::make_unique<etcd::Client>(std::move(options)), std::move(prefix)) {}

  EtcdStore(std::unique_ptr<etcd::Api> client, std::string prefix,
            const Clock& clock = SystemClock::instance());
  ~EtcdStore() override;

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override;
  void create(std::string key, std::string value, Duration ttl, Callback<StoreWrite> done) override;
  void create_expiring(std::string key, std::string value, Duration ttl,
                       Callback<StoreWrite> done) override;
  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override;
  void put_guarded(std::string key, std::string value, Expected expected, std::string guard,
                   Callback<StoreWrite> done) override;
  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override;
  void renew(std::string key, Callback<bool> done) override;
  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override;
  void scan(StoreScan request, Callback<StorePage> done) override;
  void increment(std::string key, Callback<std::uint64_t> done) override;
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

 private:
  class Watch;

  // The local state of one shared counter that is stored in etcd. It has the counter's last known
  // value, and the pending increments, which will be sent together in one request.
  struct Counter {
    std::uint64_t value = 0;
    etcd::Revision revision = 0;
    bool is_busy = false;
    std::vector<Callback<std::uint64_t>> waiting = {};
  };

  StoreEntry entry_of(const etcd::KeyValue& entry) const;
  // Writes the value, or removes the key if there is none, if its revision is `expected`. Unless
  // `guard` is empty, that key must exist.
  void write(std::string key, std::optional<std::string> value, Expected expected,
             etcd::LeaseId lease, Callback<StoreWrite> done, const std::string& guard = {});
  // Returns 0 if the key was not created with a ttl.
  etcd::LeaseId lease_of(const std::string& key);
  void forget_lease(const std::string& key, etcd::LeaseId lease);
  // Adds the number of waiting calls to the counter.
  void add(const std::string& key, std::vector<Callback<std::uint64_t>> calls);
  void on_added(const std::string& key, std::vector<Callback<std::uint64_t>> calls,
                Result<etcd::TransactionResult> result);

  const std::string prefix_;
  Mutex mutex_;
  // The leases of the keys that were created with a ttl.
  std::unordered_map<std::string, etcd::LeaseId> leases_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<std::string, Counter> counters_ GOAKT_GUARDED_BY(mutex_);
  // A reference, because callbacks use the client while it is being destroyed.
  etcd::Api& client_;
  SharedLeases shared_leases_;
  // Destroyed first: its threads use the other members.
  const std::unique_ptr<etcd::Api> owned_client_;
};

}  // namespace goakt::cluster
