#pragma once

#include "goakt/actor/internal/cell/cell_store.h"
#include "goakt/actor/internal/dispatch/kernel_timer.h"
#include "goakt/actor/internal/dispatch/work_meter.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <thread>
#include <vector>

namespace goakt::internal {

// A thread that watches the workers, to limit the harm of handlers that do not return. While
// workers run actors, it checks them periodically:
//
// - It advances beat(), by which a worker sees that a turn has used its time.
// - If a worker is still in the same turn (one uninterrupted run of an actor) as at the previous
//   check, the watchdog makes the actors in that worker's run queue available to other workers. A
//   turn that exceeds SystemOptions::stall_warning is reported once, as a warning.
// - If I/O has been waiting for a whole period between checks, the watchdog wakes a worker. If no
//   worker is idle, it polls the sockets and runs the I/O jobs itself. It never runs an actor.
// - It lists a worker as stalled when one handler has occupied that worker for
//   SystemOptions::stall_timeout. Time in which the worker waited for a processor, or the process
//   was stopped, does not count.
// - It gives a sample of what the workers are running to the WorkMeter, which computes the load of
//   the pool. If a burst of work ends before any check has sampled it, the meter gets only the
//   duration of that work, and attributes it to no actor.
//
// While the pool is idle, the thread sleeps on a timer that workers set when they begin work and
// clear when they finish. Work that takes less than a period therefore does not wake it. The
// watchdog uses real time, even if the system has a fake clock. Thread-safe.
class Watchdog {
 public:
  // A report of an actor that has occupied a worker for longer than SystemOptions::stall_warning or
  // stall_timeout. It identifies the actor and the type of the message that is being handled.
  struct Stall {
    Cell* cell;
    std::uint32_t generation;
    const MessageType* message;
    std::chrono::milliseconds age;
  };

  // If `limit` is zero, nothing is reported. If `stall_timeout` is, no worker is ever stalled.
  Watchdog(WorkerPool& pool, CellStore& cells, std::chrono::milliseconds limit,
           std::chrono::milliseconds stall_timeout, std::function<void(const Stall&)> report);

  ~Watchdog() { stop(); }

  Status start();
  void stop();

  // Applies from the next check on.
  void set_limit(std::chrono::milliseconds limit) {
    limit_ms_.store(limit.count(), std::memory_order_relaxed);
  }

  // Reports a turn of a thread that is not observed, if it has exceeded the limit or the timeout of
  // the ask that the thread was waiting for.
  void turn_ended(const Stall& turn, std::chrono::nanoseconds timeout);

  // For WorkerPool::on_watch.
  void on_watch(bool is_watched);

  // The time of the last check in milliseconds, which wraps around: a clock that costs one load,
  // and that advances while workers run actors.
  std::uint32_t beat() const { return beat_.load(std::memory_order_relaxed); }

  std::uint64_t stalls() const { return stalls_.load(std::memory_order_relaxed); }

  // Returns the handlers of the workers that were stalled at the last check.
  std::vector<Stall> stalled_handlers() const;

  bool are_all_stalled() const { return stalled_count_ == pool_.size(); }

  NodeWork work() const { return meter_.work(idle_until()); }

  // Returns grains and top-level actors of the application, including some that have stopped.
  std::vector<WorkMeter::Share> busiest() const { return meter_.busiest(idle_until()); }

 private:
  using Clock = std::chrono::steady_clock;

  static constexpr TimePoint kUnwatched = TimePoint::max();

  // The Watchdog's record of the handler that a worker was running at the previous check. The next
  // check uses it to tell whether the same handler is still running.
  struct ObservedHandler {
    std::uint64_t processed = 0;  // by its actor, which identifies it within the turn
    Clock::time_point measured{};
    std::optional<std::chrono::milliseconds> cpu_time = {};  // of the worker's thread
    Clock::duration age{};
  };

  // The Watchdog's record of the turn (one uninterrupted run of an actor) that a worker was
  // executing at the previous check. The next check uses it to tell whether the same turn is still
  // running.
  struct ObservedTurn {
    std::uint64_t turn = 0;
    Clock::time_point since{};
    bool is_reported = false;
    ObservedHandler handler = {};
  };

  Duration period() const;
  bool wait_for_check(Duration time);
  void run();
  bool has_long_turns(Duration since_check) const;
  bool check_worker(std::size_t index, Clock::time_point now, std::vector<Stall>& stalled);
  static void measure(ObservedHandler& handler, const Worker& worker, Clock::time_point now);
  void set_stalled(std::vector<Stall> stalled);
  void sample_work(Clock::time_point now);
  void sample_actor(Cell& running);
  void end_unsampled_work() GOAKT_REQUIRES(mutex_);

  // The time after it is not idle, however late the next check is.
  TimePoint idle_until() const { return std::min(Clock::now(), watched_since_.load()); }

  WorkerPool& pool_;
  CellStore& cells_;
  std::atomic<std::chrono::milliseconds::rep> limit_ms_;
  const std::chrono::milliseconds stall_timeout_;
  const std::function<void(const Stall&)> report_;
  std::vector<ObservedTurn> observed_;  // by worker; used by the watchdog's thread only
  std::atomic<std::size_t> stalled_count_{0};
  std::atomic<std::uint64_t> stalls_{0};
  std::atomic<std::uint32_t> beat_{0};
  WorkMeter meter_;
  WorkMeter::Sample sample_;  // used by the watchdog's thread only
  // The end of the last idle time that no check has sampled. Changed with the mutex held.
  std::atomic<TimePoint> watched_since_{kUnwatched};
  mutable Mutex mutex_;
  bool awaits_first_check_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<Stall> stalled_ GOAKT_GUARDED_BY(mutex_);
  CondVar changed_;
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  KernelTimer first_check_;  // changed with the mutex held
  std::thread thread_;
};

}  // namespace goakt::internal
