#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/batcher.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

namespace goakt::storage {

// Limits how many batches of requests a node sends to a busy database in parallel. It decides
// whether waiting requests are sent at once on a free connection, or are held until a running batch
// has finished, so that they form a larger batch. Not thread-safe.
//
// The decision depends on how long recent batches have taken. If most took about as long as the
// fastest batch, the time goes mostly to network or disk latency, and more batches can run in
// parallel. If most took far longer, the database is busy, and more small batches would only add to
// its load.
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
  // Judges whether the database is busy, from the durations of recent batches of requests. Pacing
  // has one Gauge for batches that write, and one for batches that only read.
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
