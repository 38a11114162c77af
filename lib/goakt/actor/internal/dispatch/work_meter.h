#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/metrics/work_report.h"
#include "goakt/base/mutex.h"

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace goakt::internal {

struct Cell;

// Measures how busy a pool of workers is, and which actors cause the most work. It turns periodic
// samples of the workers into exponential moving averages. Time without samples counts as idle, so
// an idle pool need not be sampled. Adding a sample allocates no memory. The meter itself reads
// neither a Cell nor a clock. Thread-safe.
class WorkMeter {
 public:
  static constexpr std::chrono::milliseconds kTimeConstant{1'250};
  // A sample stands for at most this time. The rest of its interval counts neither as work nor as
  // idle, because nothing is known about it.
  static constexpr std::chrono::milliseconds kLongestSample{250};
  // It remembers at least so many of the busiest actors.
  static constexpr std::size_t kTracked = 4 * WorkReport::kMaxBusiest;

  // Identifies an actor whose work the WorkMeter has measured. The actor may have stopped since
  // then.
  struct Key {
    Cell* cell = nullptr;
    std::uint32_t generation = 0;

    auto operator<=>(const Key&) const = default;
  };

  struct Sample {
    std::size_t running = 0;
    std::size_t runnable = 0;
    // Those for which the running actors count.
    std::vector<Key> actors = {};
  };

  struct Share {
    Key actor;
    double workers;  // as BusyActor::workers
  };

  explicit WorkMeter(std::size_t workers);

  // The sample stands for the part of that interval which no earlier sample has covered.
  void add(const Sample& sample, TimePoint from, TimePoint to);

  // Both assume that the pool has been idle from the last sample until that time, if it is later.
  NodeWork work(TimePoint idle_until) const;
  // The busiest first.
  std::vector<Share> busiest(TimePoint idle_until) const;

 private:
  struct Entry : Share {
    Duration time;  // the value of elapsed_ for which the share holds
  };

  static void compact(std::vector<Entry>& entries, Duration time);
  Duration idle_time(TimePoint until) const GOAKT_REQUIRES(mutex_);

  const double workers_;
  mutable Mutex mutex_;
  TimePoint sampled_until_ GOAKT_GUARDED_BY(mutex_){};
  Duration elapsed_ GOAKT_GUARDED_BY(mutex_){};  // the time that has counted
  NodeWork work_ GOAKT_GUARDED_BY(mutex_);
  // Samples are only appended, so an actor may have many entries until the next compaction.
  std::vector<Entry> entries_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
