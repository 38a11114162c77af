#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/quota.h"
#include "goakt/base/circuit_breaker.h"
#include "goakt/base/clock.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/activities/activity_factory.h"
#include "goakt/durable/activities/activity_metrics.h"
#include "goakt/durable/activities/destinations.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

namespace goakt::internal {

class System;

// Limits how many activities of one kind run concurrently on this node, and isolates them from
// other kinds. Each attempt of an activity needs one of a fixed number of slots, and activities
// wait in a queue while no slot is free. Each kind also has its own circuit breaker, and its own
// threads for blocking activities.
//
// The queue is only an optimization, because every activity in it is also stored in the database.
// This object must outlive its Slot and Ticket objects. Thread-safe.
class ActivityKind {
 public:
  // Of the line. Each activity counts with its request and 4 KiB.
  static constexpr std::size_t kMaxWaitingBytes = std::size_t{64} << 20;

  // A permit to run one attempt of an activity, which counts against the concurrency limit of its
  // kind. The destructor returns the permit to the ActivityKind.
  class Slot {
   public:
    Slot(ActivityKind& kind, std::optional<CircuitBreaker::Permit> permit)
        : kind_(kind), permit_(std::move(permit)) {}

    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;
    ~Slot();

    ActivityKind& kind() const { return kind_; }

    // Counts the end of the attempt. Call it at most once.
    void report(AttemptEnd end, Duration duration, std::string_view error);

   private:
    ActivityKind& kind_;
    std::optional<CircuitBreaker::Permit> permit_;
  };

  // An activity's place in the queue of those that wait for a Slot. The destructor removes the
  // activity from the queue.
  class Ticket {
   public:
    Ticket(ActivityKind& kind, std::uint64_t number, Quota::Share share)
        : kind_(kind), number_(number), share_(std::move(share)) {}

    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket();

   private:
    ActivityKind& kind_;
    const std::uint64_t number_;
    const Quota::Share share_;
  };

  using Admit = std::function<void(std::unique_ptr<Slot>)>;

  // Requires: check_activity_factory() accepts the factory.
  ActivityKind(System& system, ActivityFactory factory);

  const ActivityOptions& options() const { return options_; }

  const std::shared_ptr<const Destinations>& destinations() const { return destinations_; }

  std::shared_ptr<const ActivityFactory> factory() const { return factory_.get(); }

  // Later attempts run this one. Its options are ignored.
  void replace(ActivityFactory factory);

  // Returns null if the caller would have to wait.
  std::unique_ptr<Slot> take_slot();
  // Calls `admit` on any thread when it is the caller's turn. Returns null if the line is full.
  std::unique_ptr<Ticket> wait_for_slot(std::size_t bytes, Admit admit);

  // Runs the attempt of a blocking activity. There is a thread for each slot.
  void run_blocking(std::function<void()> attempt);

  // Waits for those threads. Returns false if that time of the real clock has passed first.
  bool stop_threads(TimePoint deadline) { return threads_.stop(deadline); }

  ActivityMetric metric() const;
  KindOutcomes outcomes() const;

 private:
  // Describes an unbroken series of failed attempts of one kind of activity: the times of the first
  // and the latest failure, and the latest error. The series ends when the external service accepts
  // or definitively refuses a request.
  struct Failures {
    TimePoint first;
    TimePoint last = {};
    std::string error = {};
  };

  std::unique_ptr<Slot> make_slot() GOAKT_REQUIRES(mutex_);
  void admit_waiting();
  void recheck_breaker_later() GOAKT_REQUIRES(mutex_);

  System& system_;
  const ActivityOptions options_;
  const std::shared_ptr<const Destinations> destinations_;
  Guarded<std::shared_ptr<const ActivityFactory>> factory_;
  const std::unique_ptr<CircuitBreaker> breaker_;  // may be null
  Quota line_quota_{Limit::waiting_activities, kMaxWaitingBytes};

  mutable Mutex mutex_;
  ActivityMetric metric_ GOAKT_GUARDED_BY(mutex_);  // without what metric() derives
  std::optional<Failures> failures_ GOAKT_GUARDED_BY(mutex_);
  std::string last_error_ GOAKT_GUARDED_BY(mutex_);  // also after the end of the series
  std::map<std::uint64_t, Admit> line_ GOAKT_GUARDED_BY(mutex_);  // by the number of the ticket
  std::uint64_t tickets_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_admitting_ GOAKT_GUARDED_BY(mutex_) = false;    // A thread is in admit_waiting().
  bool awaits_breaker_ GOAKT_GUARDED_BY(mutex_) = false;  // A timer will call it.

  BlockingPool threads_;  // last, because its tasks have slots
};

}  // namespace goakt::internal
