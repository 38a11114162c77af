#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/fences.h"
#include "goakt/actor/internal/dispatch/lane.h"
#include "goakt/actor/internal/dispatch/pace.h"
#include "goakt/actor/internal/dispatch/run_ring.h"
#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/poller.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <thread>
#include <utility>
#include <vector>

namespace goakt {
class ReceiveContext;
}

// The threads that run actors and, if the pool has a poller, the loops of connections.
//
// Invariants:
// - An actor or a job that is scheduled, or a message in a lane, always has a worker that is awake
//   or about to be woken.
// - Unless a worker is awake or about to be woken, one waits in the poller.
// - The pool is watched unless all workers sleep, one of them in the poller. The watchdog acts if a
//   handler keeps a worker from its jobs or from the poller.
namespace goakt::internal {

class WorkerPool;

// The state of one thread of a WorkerPool. Other threads may access only its atomic members.
struct alignas(64) Worker {
  WorkerPool* pool = nullptr;
  std::uint32_t index = 0;
  // Picks until it checks the global queue, the lanes and its jobs; never 0. The watchdog lowers
  // it, and an update that is lost in a race is harmless.
  std::atomic<std::uint32_t> until_global{1};
  std::uint32_t lifo_runs = 0;  // actors taken from `lifo` in a row
  std::uint32_t next_lane = 0;
  std::uint64_t random = 0;
  // False from when it has no actor to run until it has found one. A busy worker comes back to the
  // lanes that it drained last.
  std::atomic<bool> busy{false};
  RunRing<Cell> ring;
  // The actor that the running one has just woken. It runs next, while its message is in the cache.
  alignas(64) std::atomic<Cell*> lifo{nullptr};
  std::atomic<std::uint32_t> wake{0};  // futex

  TurnState turn;
  std::atomic<std::uint64_t> turns{0};
  std::atomic<std::uint64_t> steals{0};
  std::atomic<int> thread_id{0};  // of the kernel
  std::thread thread;
  Completion<> ended;

  // Jobs have a queue of their own, so that no number of actors can delay them.
  RunRing<polling::Job> jobs;
  TimePoint next_jobs{};      // a busy worker runs no jobs before this time
  bool has_run_job = false;   // since it last had no work
  bool has_searched = false;  // since it last went to sleep
  bool is_polling = false;    // it sleeps in the poller instead of on `wake`
  Pace pace;
  TimePoint alone_until{};  // before this time, it lets the poller wait for its return
};

class Gate;

// The thread-local state of the runtime, such as the thread's Worker and the actor that it is
// currently running.
struct ThreadState {
  Worker* worker = nullptr;  // null outside the pools
  Cell* running = nullptr;   // the actor whose turn this thread runs
  Gate* gate = nullptr;      // takes the output of the code that runs (output.h)
  bool gone = false;         // that actor has ended during the turn: its cell is not ours now
  bool ends_turn = false;    // a control task has asked to leave the rest to a later turn
  std::int32_t until_backlog_check = 0;  // messages until the next one that BacklogGuard sees
  std::uint64_t lane_owner = 0;          // id of the pool that `lane` belongs to
  SubmissionLane* lane = nullptr;
  const MessageType* handling = nullptr;  // what `running` is handling; null in control tasks
  bool has_signal_stack = false;
  bool avoids_lanes = false;          // it runs a job, whose next turn may be on another thread
  ReceiveContext* context = nullptr;  // has that message, for the crash handler
};

extern constinit thread_local ThreadState this_thread __attribute__((tls_model("initial-exec")));

// A fixed set of threads that run actors, with work stealing. The workers also poll the sockets and
// drain the SubmissionLanes, which are the queues through which other threads send messages.
//
// A worker that runs out of work searches for more, and then sleeps in the kernel. If its recent
// activity predicts more work (see Pace), it keeps searching for a few microseconds. A thread that
// queues work wakes one sleeping worker, unless another worker is already searching.
//
// Each lane is drained by the worker that drained it last, so that one producer does not keep two
// workers awake. That worker could be held up by a long handler. While some workers are busy, one
// sleeping worker therefore wakes periodically, and drains the lanes that have made no progress.
//
// One idle worker at a time sleeps by waiting for socket events in the Poller. When events arrive,
// that worker runs the resulting work itself, and wakes another worker only if more than one actor
// or I/O job is ready. If it expects more work, it polls for a few microseconds before it blocks.
//
// Thread-safe, except where a method says otherwise.
class WorkerPool final : private polling::Scheduler {
 public:
  // With `with_lanes`, threads outside the pool send through lanes.
  WorkerPool(std::size_t workers, bool with_lanes);
  ~WorkerPool();

  // The workers serve the poller from start() until release_poller(). Call before start().
  void set_poller(std::shared_ptr<polling::Poller> poller) { poller_ = std::move(poller); }

  bool has_poller() const { return poller_ != nullptr; }

  // Returns the poller and its jobs to its own thread. Does not wait for handlers.
  void release_poller();

  Status start();
  // Ends each thread after its current turn; actors that are still scheduled do not run any more.
  // Returns false if a thread has not ended by the deadline. It stays in its handler, so everything
  // that it uses must outlive it.
  bool stop(std::chrono::steady_clock::time_point deadline);

  // Queues an actor that the caller has activated.
  void schedule(Cell& cell) {
    Worker* worker = this_thread.worker;
    // Other threads only ever empty the slot, so an empty one can be filled without a swap.
    if (GOAKT_LIKELY(worker != nullptr && worker->pool == this &&
                     worker->lifo.load(std::memory_order_relaxed) == nullptr))
      worker->lifo.store(&cell, std::memory_order_release);
    else
      schedule_behind(cell);
  }

  // Waits for the actor whose turn the worker runs next. Returns null when the pool stops. Call on
  // the worker's thread only.
  Cell* next_turn(Worker& worker) {
    Cell* const cell = stopping_.load(std::memory_order_relaxed) ? nullptr : next(worker);
    if (cell != nullptr)
      worker.turns.store(worker.turns.load(std::memory_order_relaxed) + 1,
                         std::memory_order_relaxed);
    return cell;
  }

  // Queues an actor behind all others of the worker. Call on the worker's thread only.
  void requeue(Worker& worker, Cell& cell);

  // Runs one turn of any actor, for a worker that waits for another actor. Call on the worker's
  // thread only. Returns false if there is nothing to run.
  bool run_one(Worker& worker);

  // Makes the actors that are queued at a worker available to the others, and lets work from
  // outside wait for at most one turn of each of them. For a worker whose current turn takes long.
  void redistribute(std::size_t index);

  // Call before a wait. If the thread is a worker, the other workers of its pool take over its
  // actors, its jobs and the poller, on which the end of the wait may depend.
  static void hand_over();

  // Returns true if all workers sleep.
  bool is_idle() const {
    return (idle_.load(std::memory_order_seq_cst) & ~kMonitored) / kSleeper == workers_.size();
  }

  // -- For the watchdog

  // Sets the function that gets each new value of is_watched(), with a mutex of the pool held. Call
  // before start().
  void on_watch(std::function<void(bool)> function) { on_watch_ = std::move(function); }

  // True, except from a successful try_unwatch() until a worker ends its sleep.
  bool is_watched() const { return is_watched_.load(); }

  // Does nothing unless all workers sleep, and one of them waits in the poller if there is one.
  void try_unwatch();

  // Returns true if a thread has ended a poll since that time.
  bool has_polled_since(TimePoint time) const {
    return last_poll_.load(std::memory_order_relaxed) > time;
  }

  // Returns true if no thread has polled since that time.
  bool is_unpolled_since(TimePoint time) const {
    return !is_poller_taken_.load(std::memory_order_relaxed) && !has_polled_since(time);
  }

  // Returns true if a job is still queued that was queued at the previous call with these marks,
  // which are empty at first.
  bool has_overdue_job(std::vector<std::uint32_t>& marks) const;
  // Wakes a worker for the poller and the jobs. If none can be woken, polls and runs jobs on the
  // calling thread, until there are none or the deadline has passed.
  void stand_in(TimePoint deadline);

  // -- Lanes

  // Returns the calling thread's lane, or null if the pool has none to give.
  SubmissionLane* lane() {
    return GOAKT_LIKELY(this_thread.lane_owner == id_) ? this_thread.lane : find_lane();
  }

  // Call after SubmissionLane::append(): wakes a worker if none is going to drain the lane.
  void lane_filled() {
    light_fence();
    const std::uint32_t idle = idle_.load(std::memory_order_relaxed);
    if (GOAKT_UNLIKELY(idle >= kSleeper) && (idle & kSearchers) == 0 &&
        ((idle & kMonitored) == 0 || (idle & ~kMonitored) / kSleeper == workers_.size()))
      wake_one();
  }

  // Returns when the calling thread's lane has space again. Waits a moment for a worker to drain
  // it, then drains it itself.
  void wait_for_lane_space(SubmissionLane& lane);
  // Delivers everything that the calling thread has put into its lane.
  void flush_lane();
  // Delivers what all lanes hold.
  void drain_lanes();

  // -- Properties

  std::size_t size() const { return workers_.size(); }

  const Worker& worker(std::size_t index) const { return *workers_[index]; }

  // Number of actors that wait for a worker.
  std::size_t queued() const;
  // Number of turns that have begun so far.
  std::uint64_t begun() const;

  // Differs from that of every other pool of the process, past ones included.
  std::uint64_t id() const { return id_; }

 private:
  static constexpr std::uint32_t kMaxLanes = 64;
  // Units and flags of idle_.
  static constexpr std::uint32_t kSearcher = 1;
  static constexpr std::uint32_t kSearchers = 0xffff;
  static constexpr std::uint32_t kSleeper = 1u << 16;
  static constexpr std::uint32_t kMonitored = 1u << 31;

  // What a worker that is about to sleep finds: no work, only lanes that a busy worker is going to
  // drain, or work that nobody has claimed.
  enum class Pending : std::uint8_t { nothing, claimed, unclaimed };

  // The next work of a worker: an actor, an I/O job, or nothing. At most one member is set.
  struct Work {
    Cell* actor = nullptr;
    polling::Job* job = nullptr;

    bool is_found() const { return actor != nullptr || job != nullptr; }
  };

  // The busy worker that is going to drain the lane, or null.
  static const Worker* busy_drainer_of(const SubmissionLane& lane) {
    const Worker* worker = lane.last_drainer.load(std::memory_order_relaxed);
    return worker != nullptr && worker->busy.load(std::memory_order_relaxed) ? worker : nullptr;
  }

  void schedule_behind(Cell& cell);
  void run(Worker& worker);
  Cell* next(Worker& worker);
  Cell* take_next(Worker& worker);
  Cell* take_queued(Worker& worker);
  Cell* find_work_or_sleep(Worker& worker);
  void set_watched(bool is_watched) GOAKT_REQUIRES(sleep_mutex_);
  Work wait_for_work(Worker& worker);
  Work take_work(Worker& worker);
  Work search(Worker& worker);
  Work spin(Worker& worker);
  void end_search(Worker& worker, const Work& found);
  bool sleep(Worker& worker, bool is_searching);
  bool is_roused(const Worker& worker) const;
  void park(Worker& worker, std::optional<Duration> timeout);
  bool monitor_lanes(Worker& worker);
  bool end_sleep(Worker& worker, bool searches);
  Cell* take_global(Worker& worker);
  Cell* steal(Worker& worker);
  bool drain_some_lane(Worker& worker, std::uint32_t limit);
  void push_global(std::span<Cell* const> cells);
  void empty_lane(SubmissionLane& lane);
  Pending pending(const Worker& worker) const;
  void published();
  void wake_one();
  SubmissionLane* find_lane();

  bool keep(polling::Poller& poller, polling::Job& job) override;
  void wake() override;
  Lend lending() const override;
  polling::Job* take_job(Worker& worker);
  polling::Job* steal_job();
  void run_job(Worker& worker, polling::Job& job);
  void run_jobs_between_turns(Worker& worker);
  void return_jobs(Worker& worker);
  bool try_take_poller();
  void give_up_poller();
  bool wake_sleeper();
  void poll_if_free();
  void busy_poll(Worker& worker);
  void keep_polled(const Worker& worker, TimePoint now);

  bool is_serving() const { return is_serving_.load(std::memory_order_relaxed); }

  const std::uint64_t id_;
  std::function<void(bool)> on_watch_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> is_watched_{true};
  std::atomic<bool> is_serving_{false};  // the poller
  std::shared_ptr<polling::Poller> poller_;

  // The right to poll, which counts as taken while the pool serves no poller.
  alignas(64) std::atomic<bool> is_poller_taken_{true};
  std::atomic<TimePoint> last_poll_{TimePoint()};

  // An array, not a list through the cells: with a million queued actors each step along a list
  // would be a cache miss.
  alignas(64) Mutex global_mutex_;
  std::deque<Cell*> global_ GOAKT_GUARDED_BY(global_mutex_);
  std::atomic<std::size_t> global_count_{0};  // size of global_, readable without the mutex

  // [31] a sleeping worker monitors the lanes, [30:16] sleeping workers, [15:0] searching workers.
  alignas(64) std::atomic<std::uint32_t> idle_{0};
  Mutex sleep_mutex_;
  // The sleepers: those on their futexes, and the one in the poller.
  std::vector<Worker*> sleeping_ GOAKT_GUARDED_BY(sleep_mutex_);
  Worker* polling_ GOAKT_GUARDED_BY(sleep_mutex_) = nullptr;

  // The lanes that exist. They are never removed; a lane whose thread has ended serves the next
  // one.
  alignas(64) std::atomic<std::uint32_t> lane_count_{0};
  std::atomic<SubmissionLane*> lanes_[kMaxLanes] = {};
  Mutex lane_mutex_;
  std::vector<std::shared_ptr<SubmissionLane>> lane_storage_ GOAKT_GUARDED_BY(lane_mutex_);
  std::vector<std::shared_ptr<std::atomic<bool>>> lane_users_ GOAKT_GUARDED_BY(lane_mutex_);
  const bool with_lanes_;
};

}  // namespace goakt::internal
