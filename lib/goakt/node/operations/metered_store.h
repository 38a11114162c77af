#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/exposition.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/store.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::operations {

// Collects metrics for the cluster's key-value store. It is a decorator for a cluster::Store: it
// forwards each call, and records how long the call took and whether it failed. Thread-safe.
class GOAKT_INTERNAL_API MeteredStore final : public cluster::Store {
 public:
  // Statistics of the finished calls of one store operation, such as "get", including the failed
  // calls.
  struct Calls {
    std::string_view operation;
    std::uint64_t errors = 0;
    metrics::Buckets seconds = metrics::Buckets::of_requests();
  };

  using AllCalls = std::array<Calls, 4>;

  explicit MeteredStore(std::shared_ptr<cluster::Store> store) : store_(std::move(store)) {}

  AllCalls calls() const;

  using Store::get;
  using Store::list;

  void get(std::string key, Callback<std::optional<cluster::StoreEntry>> done) override;
  void create(std::string key, std::string value, Duration ttl,
              Callback<cluster::StoreWrite> done) override;
  void create_expiring(std::string key, std::string value, Duration ttl,
                       Callback<cluster::StoreWrite> done) override;
  void replace(std::string key, std::string value, cluster::Expected expected,
               Callback<cluster::StoreWrite> done) override;
  void put_guarded(std::string key, std::string value, cluster::Expected expected,
                   std::string guard, Callback<cluster::StoreWrite> done) override;
  void remove(std::string key, cluster::Expected expected,
              Callback<cluster::StoreWrite> done) override;
  void renew(std::string key, Callback<bool> done) override;
  void list(std::string prefix, Callback<std::vector<cluster::StoreEntry>> done) override;
  void scan(cluster::StoreScan request, Callback<cluster::StorePage> done) override;

  cluster::Partitioning partitioning() const override { return store_->partitioning(); }

  // This is not counted, because it fails regularly while partitions move.
  void checksum(std::size_t partition, cluster::OwnerLabel owner,
                Callback<std::optional<std::uint64_t>> done) override;
  void increment(std::string key, Callback<std::uint64_t> done) override;
  std::unique_ptr<cluster::StoreWatch> watch(
      std::string prefix, cluster::WatchedChanges changes,
      std::function<void(const cluster::StoreChange&)> on_change) override;

 private:
  // The indexes of Meter::calls.
  enum Call : std::uint8_t { kGet, kList, kWrite, kRenew };

  // The statistics of a MeteredStore, for all its operations. The completion callbacks of calls in
  // flight share the ownership of this object, because they may run after the MeteredStore has been
  // destroyed.
  struct Meter {
    Mutex mutex;
    AllCalls calls GOAKT_GUARDED_BY(mutex) = {{{"get"}, {"list"}, {"write"}, {"renew"}}};
  };

  template <class T>
  Callback<T> metered(Call call, Callback<T> done) const;

  const std::shared_ptr<Meter> meter_ = std::make_shared<Meter>();
  const std::shared_ptr<cluster::Store> store_;
};

}  // namespace goakt::operations
