#pragma once

#include "goakt/actor/internal/dispatch/kernel_timer.h"
#include "goakt/actor/internal/dispatch/timing_wheel.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <new>
#include <thread>
#include <type_traits>
#include <utility>

namespace goakt::internal {

// Calls functions at given times, with a resolution of one millisecond and never early. A dedicated
// thread sleeps until the next timer is due. With a fake clock, the test that advances the clock
// calls fire_due() instead. The functions must be short; they usually send a message. Timers that
// one thread sets for the same time fire in the order in which they were set. Thread-safe.
//
// There are several timing wheels, each with its own lock, so that concurrent asks, which each set
// a timeout, do not contend for one mutex. Setting and cancelling a timer takes constant time.
// The entries are reused, so a timer needs no allocation if its function has at most 80 bytes.
class Timers {
 public:
  using Id = std::uint64_t;  // never 0

  explicit Timers(Clock& clock);
  ~Timers();

  Status start();
  // Destroys all pending functions without calling them. No timer can be set afterwards.
  void stop();

  // Returns 0 after stop(); the function is then destroyed and never called.
  template <class F>
  Id at(TimePoint due, F&& function) {
    using Function = std::decay_t<F>;
    const std::int64_t tick = tick_from(due);
    Shard& shard = own_shard();
    TimerEntry* entry;
    Id id;
    {
      MutexLock lock(shard.mutex);
      if (stopping_.load(std::memory_order_relaxed)) return 0;
      entry = shard.wheel.acquire();
      if constexpr (sizeof(Function) <= sizeof entry->storage &&
                    alignof(Function) <= alignof(std::max_align_t)) {
        ::new (entry->storage) Function(std::forward<F>(function));
        entry->trivial = std::is_trivially_destructible_v<Function>;
        entry->use = [](TimerEntry& e, bool run) {
          auto& f = *std::launder(reinterpret_cast<Function*>(e.storage));
          if (run) f();
          f.~Function();
        };
      } else {
        ::new (entry->storage) Function*(new Function(std::forward<F>(function)));
        entry->trivial = false;
        entry->use = [](TimerEntry& e, bool run) {
          auto* f = *std::launder(reinterpret_cast<Function**>(e.storage));
          if (run) (*f)();
          delete f;
        };
      }
      id = link(shard, *entry, tick);
    }
    if (tick < wake_at_.load(std::memory_order_seq_cst)) wake_by(tick);
    return id;
  }

  template <class F>
  Id after(Duration delay, F&& function) {
    return at(time_after(clock_.now(), delay), std::forward<F>(function));
  }

  // Returns false if the timer has fired, is firing, or is unknown.
  bool cancel(Id id);
  // Calls the functions that are due and returns their number.
  std::size_t fire_due();
  std::size_t pending() const;
  // Returns a time before which no timer is due, and the end of time if there is none.
  TimePoint next() const;

 private:
  static constexpr std::size_t kShards = 8;

  struct alignas(64) Shard {
    mutable Mutex mutex;
    TimingWheel wheel GOAKT_GUARDED_BY(mutex);
    // No timer is due before this tick. Written with the mutex held.
    std::atomic<std::int64_t> bound{TimingWheel::kNever};
  };

  std::int64_t tick_from(TimePoint due) const;  // rounded up
  std::int64_t now_tick() const;                // rounded down
  Shard& own_shard();
  Id link(Shard& shard, TimerEntry& entry, std::int64_t tick) GOAKT_REQUIRES(shard.mutex);
  std::size_t fire_due(Shard& shard, std::int64_t now);
  std::int64_t next_tick() const;
  void wake_by(std::int64_t tick);
  void set_wake_up(std::int64_t tick) GOAKT_REQUIRES(sleep_mutex_);
  bool sleep();
  void run();

  Clock& clock_;
  const TimePoint start_;
  std::array<Shard, kShards> shards_;
  std::atomic<bool> stopping_{false};
  // A new timer that is due before this tick must call wake_by(). kNever while the thread
  // determines the next timer, 0 while it is going to do so anyway.
  std::atomic<std::int64_t> wake_at_{0};
  Mutex sleep_mutex_;
  KernelTimer wake_up_;  // changed with that mutex held
  std::thread thread_;
};

}  // namespace goakt::internal
