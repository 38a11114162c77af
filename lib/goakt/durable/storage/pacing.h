#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/batcher.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

namespace goakt::storage {

// Decides whether calls take a free connection, or wait for a batch that is under way and then
// share the next one. Not thread-safe.
//
// The decision depends on the recent durations of batches. If they are close to the fastest one,
// batches mostly wait for the network or the disk, and more of them can run in parallel. If most
// take far longer, the database is busy, and further small batches would only add to its load.
class Pacing {
 public:
  // No batch holds back calls for longer, so one that is stuck delays only its own.
  static constexpr auto kPatience = std::chrono::milliseconds(20);
  // A transaction with its round trip costs about as much CPU time as a dozen small calls in it.
  // With this many, that is about a quarter of the batch.
  static constexpr std::size_t kWorthwhileCalls = 32;

  // Returns until when the queued calls are held back, unless a batch returns earlier.
  std::optional<TimePoint> hold_until(const Batcher& batcher, TimePoint now) const;
  // Reads do not wait for commits that are slow because of the disk or of the standby.
  Batcher::Mixing mixing() const;

  void on_departure(const Batch& batch, TimePoint now);
  // Learns from a batch that has its results.
  void record(const Batch& batch, TimePoint departure, TimePoint now);
  void on_return(TimePoint departure);

 private:
  // The recent durations of one sort of batches.
  class Gauge {
   public:
    void record(Duration duration, TimePoint now);
    bool is_busy() const;

    Duration fastest() const { return fastest_; }

   private:
    Duration fastest_{};
    TimePoint valid_until_ = TimePoint::min();  // of `fastest_`
    int score_ = 0;                             // rises with each slow batch, and falls with others
  };

  Gauge commits_;
  Gauge reads_;
  std::vector<TimePoint> departures_;  // of the batches that hold back calls, in ascending order
};

}  // namespace goakt::storage
