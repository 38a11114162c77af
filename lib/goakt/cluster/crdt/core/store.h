#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/values/value.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

// One node's copy of the replicated data. Each key has a lock of its own, so applications read and
// update it on their threads, and the replicator only learns which keys have changed.
namespace goakt::crdt::core {

inline constexpr std::size_t kMaxKeyLength = 255;

// Error: invalid_argument.
Status check_key(std::string_view id);

struct StoreOptions {
  // Identifies this node's writes. It must be new at each start.
  std::string writer;
  Duration tombstone_ttl = std::chrono::hours(24);
  // Counts values and tombstones.
  std::size_t max_keys = 10'000;
  // The number of keys whose last deletion is remembered, also after their tombstones.
  std::size_t max_deletions = 100'000;
  // An update may not enlarge a value that is larger.
  std::size_t max_value_size = std::size_t{2} << 20;
  // Called without locks when take_changed() gets something to return, on the updating thread.
  std::function<void()> on_changed = {};

  // The limit for values that are sent or merged. It leaves room for concurrent updates.
  std::size_t max_merged_size() const { return 4 * max_value_size; }
};

struct Tombstone {
  // Only for GoAkt, which requires a type.
  Type type = Type::flag;
  // By the clock of the deleting node. It identifies the deletion, but does not time its expiry.
  WallTime deleted_at{};
  Duration age{};
};

// Orders the value of a key and its deletions. A value that was not created after the last deletion
// is obsolete, however long its holder has been away. Each time is that of the wall clock, but not
// before the other one, so clocks may differ.
struct Lifetime {
  // The earliest of all copies that were merged. GoAkt (Go) states none.
  std::optional<WallTime> created_at = {};
  std::optional<WallTime> deleted_at = {};
};

// The content of one key of replicated data: a value, a tombstone that marks the key as deleted, or
// neither.
struct Content {
  std::optional<Value> value = {};
  std::optional<Tombstone> tombstone = {};
  // Orders the changes of all keys of this store. A local change counts when it is published.
  std::uint64_t revision = 0;
  // It has `created_at` exactly if there is a value. An empty content may have `deleted_at`.
  Lifetime lifetime = {};

  bool empty() const { return !value && !tombstone; }
};

struct StoreState;

// This node's copy of one key of replicated data. While anybody holds a pointer to an Entry, the
// Store keeps using that same object for the key, even if the key is deleted and written again.
// Thread-safe.
class Entry {
 public:
  using Watcher = std::function<void()>;

  Entry(std::string id, std::shared_ptr<StoreState> store);

  const std::string& id() const { return id_; }

  // Takes constant time.
  Content read();

  // Calls `change` with the value under the lock of the key, and creates the key if necessary. If
  // it throws, its writes remain. Errors: invalid_argument (the id, or another type), data_deleted,
  // overloaded (too many keys), state_too_large.
  Status update(Type type, const std::function<void(Value&, Writer&)>& change);
  // Replaces the content with a tombstone, even if there is none. Errors: invalid_argument,
  // overloaded.
  Status erase();

  // Calls `watcher` after the value is created, changed or deleted, for as long as the
  // caller keeps both it and this entry. It runs without locks on the changing thread, so possibly
  // on several at once.
  void watch(std::weak_ptr<const Watcher> watcher);

  // The rest is for the replicator.

  // Like read(). The next local change puts the key into Store::take_changed() again.
  Content read_to_publish();
  // These return true if the content has changed. A key ignores all values while it has a
  // tombstone, and obsolete ones afterwards.
  Result<bool> merge(const Value& value, bool is_go_delta = false, const Lifetime& lifetime = {});
  Result<bool> apply_tombstone(const Tombstone& tombstone);
  // Learns of a deletion whose tombstone may have expired, and drops a value that it makes
  // obsolete.
  bool apply_deletion(WallTime deleted_at);
  // For the Store, when it remembers too many.
  void forget_deletion(WallTime deleted_at);

 private:
  enum class Origin : bool { local, remote };
  struct Announcement;

  Content content() GOAKT_REQUIRES(mutex_);
  bool is_deleted() GOAKT_REQUIRES(mutex_);
  void remember_deletion(WallTime deleted_at) GOAKT_REQUIRES(mutex_);
  bool drop_obsolete_value(WallTime deleted_at, Announcement& announcement) GOAKT_REQUIRES(mutex_);
  void drop_value() GOAKT_REQUIRES(mutex_);
  Status prepare(Type type) GOAKT_REQUIRES(mutex_);
  Status occupy() GOAKT_REQUIRES(mutex_);
  Result<bool> apply_tombstone(const Tombstone& tombstone, Origin origin);
  void changed(Origin origin, Announcement& announcement) GOAKT_REQUIRES(mutex_);

  const std::string id_;
  const std::shared_ptr<StoreState> store_;
  Mutex mutex_;
  Content content_ GOAKT_GUARDED_BY(mutex_);
  // The time of the deletion on this node's monotonic clock.
  TimePoint deleted_ GOAKT_GUARDED_BY(mutex_);
  bool is_unpublished_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<std::weak_ptr<const Watcher>> watchers_ GOAKT_GUARDED_BY(mutex_);
};

// Keeps this node's copy of all replicated data, as one Entry per key. An Entry may outlive the
// Store, but not the clock that was passed to the constructor. Thread-safe.
class Store {
 public:
  Store(const Clock& clock, StoreOptions options);

  const Clock& clock() const;
  const StoreOptions& options() const;
  // The highest Content::revision.
  std::uint64_t revision() const;
  // Fails with state_too_large if a value of this size may not be sent or merged.
  Status check_size(std::string_view id, std::size_t bytes) const;

  // Returns the entry of a key. An empty entry takes up no place, so this always succeeds.
  std::shared_ptr<Entry> open(std::string_view id);
  // Returns the entries in the order of their ids. Some may be empty.
  std::vector<std::shared_ptr<Entry>> entries();
  // Returns the keys that were changed locally since their last read_to_publish(), each once.
  std::set<std::string> take_changed();

 private:
  void prune() GOAKT_REQUIRES(mutex_);

  const std::shared_ptr<StoreState> state_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<Entry>, std::less<>> entries_ GOAKT_GUARDED_BY(mutex_);
  TimePoint next_pruning_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::crdt::core
