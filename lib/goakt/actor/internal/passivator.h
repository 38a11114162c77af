#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>

namespace goakt::internal {

// Returns true if the actor is not idle. Open coroutines, requests, commits and timers are work,
// too. Call in the actor's own turn.
bool has_open_work(const Cell& cell);

// Stops actors that have been idle for their passivation timeout. It keeps a deadline for each
// actor, but does not update it for each message. When the deadline passes, it reads the time of
// the actor's last activity, and either stops the actor or sets a new deadline. An actor thus costs
// 24 bytes and no work per message. Thread-safe.
class Passivator {
 public:
  explicit Passivator(System& system);

  void start();
  void stop();

  // Call when an actor has started. Has no effect if the actor is not passivated by time.
  void add(Cell& cell);
  // Call in the actor's own turn when its passivation is no longer paused.
  void resumed(Cell& cell);
  // Call when an actor has stopped. Its entry stays until its deadline, or until such entries
  // dominate.
  void removed(const Cell& cell);

  std::size_t entries() const;

  // Number of deadlines that passed although the actor had been active.
  std::uint64_t rearmed() const { return rearmed_.load(std::memory_order_relaxed); }

 private:
  static constexpr std::size_t kShards = 8;
  static constexpr std::size_t kMinToCompact = 4'096;

  struct Entry {
    Cell* cell;
    std::uint32_t generation;
    std::int64_t due;  // milliseconds since the system's start
  };

  static_assert(sizeof(Entry) == 24);

  struct alignas(64) Shard {
    mutable Mutex mutex;
    // Earliest deadline first. A deque, because it grows in small pieces.
    std::deque<Entry> heap GOAKT_GUARDED_BY(mutex);
    // Approximate number of entries whose actor has stopped.
    std::size_t stopped GOAKT_GUARDED_BY(mutex) = 0;
    Timers::Id timer GOAKT_GUARDED_BY(mutex) = 0;
    std::int64_t armed GOAKT_GUARDED_BY(mutex) = 0;  // the deadline that the timer waits for
  };

  static bool later(const Entry& a, const Entry& b) { return a.due > b.due; }

  Shard& shard_of(const Cell& cell);
  std::int64_t now_ms() const;
  void wait(Cell& cell, std::int64_t due);
  void arm(Shard& shard) GOAKT_REQUIRES(shard.mutex);
  void expire(Shard& shard);
  // If the actor has been active, sets the new deadline of its entry and returns true.
  bool was_active(Entry& entry, std::int64_t now);
  // Stops the actor or sets its next deadline. Runs in the actor's own turn.
  void review(Cell& cell);
  // Removes the entries of stopped actors.
  void compact(Shard& shard) GOAKT_REQUIRES(shard.mutex);

  System& system_;
  std::atomic<bool> running_{false};
  std::atomic<std::uint64_t> rearmed_{0};
  std::array<Shard, kShards> shards_;
};

}  // namespace goakt::internal
