#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/store.h"
#include "goakt/observe/exposition.h"

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::cluster {

// Passes all calls to another store, and counts their durations and errors. Thread-safe.
class GOAKT_API MeteredStore final : public Store {
 public:
  // The calls of one operation that have ended, including those that have failed.
  struct Calls {
    std::string_view operation;
    std::uint64_t errors = 0;
    observe::Buckets seconds = observe::Buckets::of_requests();
  };

  using AllCalls = std::array<Calls, 4>;

  explicit MeteredStore(std::shared_ptr<Store> store) : store_(std::move(store)) {}

  AllCalls calls() const;

  using Store::get;
  using Store::list;

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override;
  void create(std::string key, std::string value, Duration ttl, Callback<StoreWrite> done) override;
  void create_expiring(std::string key, std::string value, Duration ttl,
                       Callback<StoreWrite> done) override;
  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override;
  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override;
  void renew(std::string key, Callback<bool> done) override;
  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override;
  void increment(std::string key, Callback<std::uint64_t> done) override;
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

 private:
  // The indexes of Meter::calls.
  enum Call : std::uint8_t { kGet, kList, kWrite, kRenew };

  // Shared with the callbacks, which the map may call after this object has been destroyed.
  struct Meter {
    Mutex mutex;
    AllCalls calls GOAKT_GUARDED_BY(mutex) = {{{"get"}, {"list"}, {"write"}, {"renew"}}};
  };

  template <class T>
  Callback<T> metered(Call call, Callback<T> done) const;

  const std::shared_ptr<Meter> meter_ = std::make_shared<Meter>();
  const std::shared_ptr<Store> store_;
};

}  // namespace goakt::cluster
