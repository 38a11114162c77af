#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

// Passes all calls to another store until it is closed. Later calls fail, so that objects with
// calls in flight may exist longer than the store. Thread-safe.
class GOAKT_API ClosableStore final : public Store {
 public:
  // `store` must exist until close().
  explicit ClosableStore(Store& store) : store_(store) {}

  // Lets later calls fail with system_shutting_down. Waits for calls that are just being passed, so
  // it must not be called by one of the store's functions.
  void close();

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
  // The watch must end before close(). Returns null if the store is closed.
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

 private:
  // Returns false if the store is closed. Otherwise end() must follow.
  bool begin();
  void end();

  // Runs `call(done)` unless the store is closed.
  template <class T, class Call>
  void pass(Callback<T> done, Call call) {
    if (!begin()) return done(fail(ErrorCode::system_shutting_down));
    call(std::move(done));
    end();
  }

  Store& store_;
  Mutex mutex_;
  CondVar changed_;
  // The number of calls that are just being passed.
  std::size_t calls_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::cluster
