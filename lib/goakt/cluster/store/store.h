#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/scope.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::cluster {

// Identifies a state of an entry: each write gives the entry a new, higher version. 0 means that
// there is no entry.
using Version = std::uint64_t;

struct StoreEntry {
  std::string key;
  std::string value;
  Version version = 0;

  bool operator==(const StoreEntry&) const = default;
};

// The precondition of a conditional write to a Store: the version, and optionally the value, that
// the entry must have.
struct Expected {
  // Implicit, because a version usually suffices.
  Expected(Version of_entry, std::string known_value = {})  // NOLINT(google-explicit-constructor)
      : version(of_entry), value(std::move(known_value)) {}

  bool is_met_by(const StoreEntry& entry) const {
    return entry.version == version && (value.empty() || entry.value == value);
  }

  Version version;
  // If it is not empty, the entry must have this value, too. An etcd that has lost its data uses
  // its versions again, so a late request could change another entry. The distributed map ignores
  // the value: its versions are times.
  std::string value;
};

// The result of a conditional write to the cluster's Store. It says whether the condition was met.
struct StoreWrite {
  // What the engine has found out about the guard of Store::put_guarded().
  enum class Guard : std::uint8_t { unchecked, present, missing };

  // Returns true if the condition was met, so that the store has been changed.
  bool applied = false;
  // The entry after the call: the one that was written or, if the condition was not met, the one
  // that exists instead. Its version is 0 if there is no entry.
  StoreEntry entry = {};
  // The write was sent again after a lost connection, so an earlier attempt may still arrive. That
  // of a create() is applied if there is no entry then, even if this result is `applied`, too.
  bool is_repeated = false;
  Guard guard = Guard::unchecked;
};

// Describes how a Store divides its keys into partitions. It applies to a Store that can lose
// individual partitions, such as the distributed map. Plain value.
struct Partitioning {
  // 0 for other stores.
  std::size_t count = 0;
  // Returns the partition of a key, which is less than `count`.
  std::function<std::size_t(const std::string& key)> partition_of = {};
  // Returns what a record adds to Store::checksum().
  std::function<std::uint64_t(std::string_view key, std::string_view value, Version)> checksum_of =
      {};
};

// A hash of the session that a record of an actor or grain names (owner_label.h).
using OwnerLabel = std::uint64_t;

// A request to list entries of a Store. It selects, within one partition, the entries whose keys
// have a given prefix.
struct StoreScan {
  std::string prefix = {};
  // The caller does not need the records of these sessions, so an engine omits them if that saves
  // work. Empty unless `prefix` is that of actors or of grains.
  std::vector<OwnerLabel> omitted = {};
  // A store without partitions has all entries in 0.
  std::size_t partition = 0;
  // The page has only greater keys.
  std::string after = {};
};

struct StorePage {
  // Ordered by key.
  std::vector<StoreEntry> entries = {};
  // Further entries may follow the last one. The page is not empty then.
  bool has_more = false;
};

// A notification that an entry of the cluster's Store has changed, for example that it was written
// or removed.
struct StoreChange {
  enum class Kind : std::uint8_t {
    written,
    // Also if the entry has expired. The value is empty.
    removed,
    // Changes may have been missed: everything that was read before may be outdated. `entry` is
    // empty. This is also the first change of each watch.
    reset,
  };

  Kind kind = Kind::reset;
  StoreEntry entry = {};
};

// Which changes a StoreWatch reports besides `reset`. Removals alone cost much less.
enum class WatchedChanges : std::uint8_t { all, removals };

// A subscription to the changes of a Store. The destructor ends the subscription, and waits for a
// running call of the subscriber's callback to return.
class StoreWatch {
 public:
  StoreWatch() = default;
  StoreWatch(const StoreWatch&) = delete;
  StoreWatch& operator=(const StoreWatch&) = delete;
  virtual ~StoreWatch() = default;
};

// The interface of the key-value store that all nodes of a cluster share. It holds the actor
// registry, counters and locks. The implementations are EtcdStore and MapStore. Conditional writes
// are atomic per key. Whether reads are linearizable depends on the implementation.
//
// Every operation returns immediately, and calls its callback `done` exactly once. The callback may
// run on any thread, even before the operation returns, so the caller must hold no mutex that
// `done` needs. `done` must not block. The destructor completes all pending operations with an
// error.
//
// The errors are `unreachable` (nothing was changed), `request_timeout` (a write may have been
// applied, or may still be), and `invalid_argument` (the implementation rejects the request).
//
// A write is retried after a lost connection. If the retry finds exactly the value that it was to
// write, the write counts as applied. A value that decides which node owns something must therefore
// be unique to its writer. Otherwise a node could mistake another node's write for its own.
//
// Thread-safe.
class GOAKT_INTERNAL_API Store {
 public:
  Store() = default;
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;
  virtual ~Store();

  // The result is empty if there is no entry.
  virtual void get(std::string key, Callback<std::optional<StoreEntry>> done) = 0;

  // Writes the entry if there is none. With a `ttl` other than zero, it expires after that time
  // unless it is renewed. Engines may extend a ttl to their minimum, and round it up to seconds.
  virtual void create(std::string key, std::string value, Duration ttl,
                      Callback<StoreWrite> done) = 0;

  // As create(), for an entry that is never renewed. It may last up to three times its ttl, which
  // must not be zero. In return, it costs no more than an entry without a ttl.
  virtual void create_expiring(std::string key, std::string value, Duration ttl,
                               Callback<StoreWrite> done) {
    create(std::move(key), std::move(value), ttl, std::move(done));
  }

  // Writes the entry if it is as expected; the version must not be 0. It keeps its ttl.
  virtual void replace(std::string key, std::string value, Expected expected,
                       Callback<StoreWrite> done) = 0;

  // As replace(), or as create() without a ttl if the expected version is 0. An engine that has
  // transactions writes only if the entry `guard` exists, too. Others leave the guard unchecked,
  // and so do all if it is empty.
  virtual void put_guarded(std::string key, std::string value, Expected expected, std::string guard,
                           Callback<StoreWrite> done);

  // Removes the entry if it is as expected. Also counts as applied if there is no entry.
  virtual void remove(std::string key, Expected expected, Callback<StoreWrite> done) = 0;

  // Restarts the ttl of an entry that this Store has created. The ttl begins at the time of the
  // call or later. The result is false if the entry has expired, or if any node has removed it.
  // Does not change the version.
  virtual void renew(std::string key, Callback<bool> done) = 0;

  // Returns all entries whose keys start with `prefix`, ordered by key. They are the state of one
  // moment, if the engine can provide it.
  virtual void list(std::string prefix, Callback<std::vector<StoreEntry>> done) = 0;

  // Returns the next of the entries that list() would return, as many as suit the engine. By
  // default, the first page has all. See also scan.h.
  virtual void scan(StoreScan request, Callback<StorePage> done);

  // The result never changes.
  virtual Partitioning partitioning() const { return {}; }

  // Returns the sum of the checksums of the records of a session in one partition, at a cost that
  // does not depend on their number. The result is empty if the engine cannot do that there.
  virtual void checksum(std::size_t partition, OwnerLabel owner,
                        Callback<std::optional<std::uint64_t>> done);

  // Adds 1 to the counter `key`, which starts at 0, and returns the new value. An increment whose
  // response is lost may count twice.
  virtual void increment(std::string key, Callback<std::uint64_t> done) = 0;

  // Calls `on_change`, one call at a time, for those changes of keys that start with `prefix`. The
  // changes of one key are in order, but several changes in quick succession may be reported as
  // one. Returns null if the engine cannot watch. Destroy the watch before the store.
  [[nodiscard]] virtual std::unique_ptr<StoreWatch> watch(
      std::string prefix, WatchedChanges changes,
      std::function<void(const StoreChange&)> on_change) = 0;

  // -- The same operations for the coroutines of a Strand: `co_await store.get(key)`. A request is
  // sent whether or not it is awaited. The store must exist until the strand is closed. A thread
  // that may wait passes them to coro::block_on().

  coro::Pending<Result<std::optional<StoreEntry>>> get(std::string key);
  coro::Pending<Result<std::vector<StoreEntry>>> list(std::string_view prefix);
  coro::Pending<Result<StorePage>> scan(StoreScan request);
  coro::Pending<Result<std::optional<std::uint64_t>>> checksum(std::size_t partition,
                                                               OwnerLabel owner);
  coro::Pending<Result<StoreWrite>> create(std::string key, std::string value, Duration ttl);
  coro::Pending<Result<StoreWrite>> create_expiring(std::string key, std::string value,
                                                    Duration ttl);
  // Replaces the expected entry, or creates one if the expected version is 0.
  coro::Pending<Result<StoreWrite>> put(std::string key, std::string value, Expected expected);
  coro::Pending<Result<StoreWrite>> put_guarded(std::string key, std::string value,
                                                Expected expected, std::string guard);
  coro::Pending<Result<StoreWrite>> remove(std::string key, Expected expected);
  coro::Pending<Result<bool>> renew(std::string key);
  coro::Pending<Result<std::uint64_t>> increment(std::string key);
};

// Returns the condition that an entry is still exactly what was read.
inline Expected unchanged(const StoreEntry& entry) {
  return Expected(entry.version, entry.value);
}

}  // namespace goakt::cluster
