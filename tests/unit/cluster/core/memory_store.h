#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/store.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

// A Store in the memory of this process, for tests: the model that the engines are
// compared with. It completes every call before it returns, on the caller's thread; a call by one
// of the `done` functions is completed after that function has returned.
//
// Entries expire when the clock passes their time, which is noticed by the next call.
class MemoryStore final : public Store {
 public:
  explicit MemoryStore(Clock& clock = SystemClock::instance());
  ~MemoryStore() override;

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override;
  void create(std::string key, std::string value, Duration ttl, Callback<StoreWrite> done) override;
  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override;
  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override;
  void renew(std::string key, Callback<bool> done) override;
  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override;
  void increment(std::string key, Callback<std::uint64_t> done) override;
  std::unique_ptr<StoreWatch> watch(std::string prefix, WatchedChanges changes,
                                    std::function<void(const StoreChange&)> on_change) override;

  // Removes the entries whose time has passed, and reports that to the watches.
  void expire();
  // Loses all data, as an engine that starts with an empty disk: versions begin again.
  void clear();

  // Returns a function that brings back the current data, as the restore of a backup does. Versions
  // continue from those of the backup, and the ttl of each entry begins again.
  std::function<void()> back_up();

 private:
  class Watch;

  struct Item {
    std::string value;
    Version version = 0;
  };

  struct Expiry {
    Duration ttl{};
    TimePoint at{};
  };

  // The function of a watch, which is null after the end of the watch.
  struct Sink {
    std::string prefix;
    WatchedChanges changes = WatchedChanges::all;
    Mutex mutex;
    std::function<void(const StoreChange&)> on_change GOAKT_GUARDED_BY(mutex);

    void report(const StoreChange& change);
  };

  template <class T>
  void finish(Callback<T> done, T result) {
    strand_->reply<T>(std::move(done), Result<T>(std::move(result)));
  }

  StoreEntry current(const std::string& key) const;
  StoreWrite write(const std::string& key, std::string value);
  void erase(const std::string& key);
  void erase_expired();
  void publish(const StoreChange& change);

  Clock& clock_;
  const std::shared_ptr<coro::Strand> strand_ = std::make_shared<coro::Strand>(clock_, Executor());
  std::map<std::string, Item> items_;
  // Of the entries that have a ttl.
  std::map<std::string, Expiry> expiries_;
  Version last_version_ = 0;
  std::vector<std::shared_ptr<Sink>> sinks_;
};

}  // namespace goakt::cluster
