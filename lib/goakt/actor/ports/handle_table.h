#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/waiting_senders.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt {

namespace internal {
struct KeptHandles;
}

// A cache of handles to remote actors, with one handle for each key, such as an address.
//
// Handles have no reference counts, so the table cannot know which of them are still in use. Most
// only stand for the sender or the receiver of a passing message. Above its capacity, the table
// evicts those that have not been used recently, with the second-chance algorithm, unless
// RemoteHandles::pin has pinned them or they have sent a message that still waits.
//
// The handles that the application has seen (RemoteHandles::keep) do not count, and are evicted
// only if their actors have ended. The table asks for that when they fill an eighth of the node's
// memory. If they fill a quarter, and its capacity too, the application gets no further ones.
//
// An evicted handle behaves as if its actor had stopped, and the next lookup of its key creates a
// new handle. Handles may outlive the table. Thread-safe; the table is sharded, so different keys
// rarely share a lock.
class GOAKT_INTERNAL_API HandleTable {
 public:
  // A handle stays valid for at least this time after its last use, so that a flood of other keys
  // does not take it from a message that is on its way. The table grows instead.
  static constexpr Duration kMinIdleTime = std::chrono::seconds(10);
  // The memory of a handle, with its cell, its address and its entry in this table.
  static constexpr std::size_t kBytesPerHandle = 640;

  // Says whether the handles of a table can be the senders of messages (WaitingSenders).
  enum class Use : std::uint8_t { any, receivers };

  HandleTable(const RemoteAccess& runtime, std::size_t capacity, Use use = Use::any);
  ~HandleTable();

  // Returns the handle for `key`. If there is none, calls `make`, which must not use the table.
  // Errors: invalid_argument if the table is far above its capacity, and those of `make` and of
  // RemoteHandles::make_pid.
  [[nodiscard]] Result<Pid> find_or_add(const std::string& key,
                                        const std::function<Result<RemoteActor>()>& make);

  // Gives `stand_in` to the handles that have one of these routes and are not pinned, so that the
  // routes can be freed while the handles stay valid. It visits all handles.
  void detach(const std::unordered_set<const RemoteRoute*>& routes,
              const std::shared_ptr<RemoteRoute>& stand_in);
  // Gives `route` to the handle for `key`, if that has `stand_in`.
  void attach(const std::string& key, const RemoteRoute& stand_in,
              const std::shared_ptr<RemoteRoute>& route);

 private:
  struct Candidate {
    // Points into `Shard::handles`.
    const std::string* key;
    TimePoint queued;
  };

  // A question whether the actor of a kept handle has ended.
  struct Probe;

  struct KeptCandidate : Candidate {
    // Null unless one has been sent since the last use of the handle.
    std::shared_ptr<Probe> probe = {};
  };

  // An independently locked part of the table. All shards have the same capacity.
  struct alignas(64) Shard {
    Mutex mutex;
    std::unordered_map<std::string, Pid> handles GOAKT_GUARDED_BY(mutex);
    // Each handle is in one of these, in the order in which they are considered for eviction. A
    // kept handle moves to the second when its turn has come in the first.
    std::deque<Candidate> queue GOAKT_GUARDED_BY(mutex);
    std::deque<KeptCandidate> kept GOAKT_GUARDED_BY(mutex);
  };

  Shard& shard_of(const std::string& key) {
    return shards_[std::hash<std::string>()(key) % shards_.size()];
  }

  void evict(Shard& shard, TimePoint now) GOAKT_REQUIRES(shard.mutex);
  void evict_kept(Shard& shard, TimePoint now) GOAKT_REQUIRES(shard.mutex);
  // `previous` may be null.
  std::shared_ptr<Probe> send_probe(RemoteActor actor, const Probe* previous, TimePoint now) const;
  // Returns the number of kept handles that fill a shard's part of a quarter of the memory.
  std::size_t kept_capacity() const;

  const RemoteAccess runtime_;
  std::vector<Shard> shards_;
  const std::size_t shard_capacity_;
  const Use use_;
  WaitingSenders waiting_senders_;
  const std::shared_ptr<internal::KeptHandles> kept_;
};

}  // namespace goakt
