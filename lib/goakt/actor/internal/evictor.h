#pragma once

#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace goakt::internal {

class System;

// Stops actors if a node has too many of them, and deactivates grains if the node is short of
// memory (passivation.h, docs/internals/runtime.md#stalls-work-and-memory). It checks both
// conditions periodically. The checks run on a separate thread, because choosing the actors to stop
// requires a scan of all actors. Thread-safe.
class Evictor {
 public:
  static constexpr std::uint64_t kNoAllowanceNeeded = std::numeric_limits<std::uint64_t>::max();

  explicit Evictor(System& system) : system_(system) {}

  void start();

  // A round that is running ends; no other begins.
  void stop() { is_running_ = false; }

  // The results of the last measurement. The sizes are zero if the memory is not measured.
  std::uint64_t memory_limit() const { return limit_; }

  std::uint64_t memory_in_use() const { return in_use_; }

  bool is_memory_exhausted() const { return level_ == MemoryLevel::exhausted || is_at_ceiling_; }

  // Call this before a grain is admitted. A burst can fill the memory between two rounds, so some
  // of these calls compare the resident size with the ceiling that the last round has set.
  void note_activation();

  // Returns the bytes that one queue of messages may take (backlog_guard.h): what is free below
  // MemoryLimits::refuse_percent, or kNoAllowanceNeeded while less than half of the limit is in
  // use.
  std::uint64_t backlog_allowance();

  // Returns the user actors in the order in which they would be evicted.
  std::vector<Pid> candidates(EvictionPolicy policy) const;

 private:
  enum class MemoryLevel : std::uint8_t {
    ample,
    scarce,     // from MemoryLimits::evict_percent on
    exhausted,  // from MemoryLimits::refuse_percent on
  };

  void run_after(Duration delay, void (Evictor::*round)());
  void check_actors();
  void check_memory();
  void read_limit();
  // Senders can fill the memory between two rounds, so they read the resident size themselves.
  void note_growth(std::uint64_t limit);
  std::uint64_t measure_memory(std::uint64_t limit, std::uint64_t fatal_size);
  void set_ceiling(std::uint64_t limit, std::uint64_t fatal_size);
  MemoryLevel level_at(std::uint64_t in_use, std::uint64_t limit) const;
  void evict(EvictionPolicy policy, std::size_t count);

  System& system_;
  std::atomic<bool> is_running_{false};
  std::atomic<bool> is_watching_memory_{false};
  std::atomic<MemoryLevel> level_{MemoryLevel::ample};
  std::atomic<std::uint64_t> limit_{0};
  std::atomic<std::uint64_t> fatal_size_{0};  // The kernel is about to end the process.
  std::atomic<std::uint64_t> in_use_{0};
  std::atomic<std::int64_t> next_reading_ms_{0};  // of note_growth(), as System::now_ms
  // The resident size at which the next round would find the memory exhausted.
  std::atomic<std::uint64_t> ceiling_{std::numeric_limits<std::uint64_t>::max()};
  std::atomic<bool> is_at_ceiling_{false};
  std::atomic<std::uint32_t> activations_{0};
  // The resident size from which measure_memory() counts growth. Only the rounds change it.
  std::atomic<std::uint64_t> settled_size_{0};
};

}  // namespace goakt::internal
