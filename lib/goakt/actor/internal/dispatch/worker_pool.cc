#include "goakt/actor/internal/dispatch/worker_pool.h"

#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/internal/dispatch/signal_stack.h"
#include "goakt/base/async/thread.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

namespace goakt::internal {

constinit thread_local ThreadState this_thread __attribute__((tls_model("initial-exec"))){};

namespace {

// Number of picks after which a worker checks the global queue and its jobs, even if its own queue
// is not empty.
constexpr std::uint32_t kGlobalEvery = 61;
// Number of actors taken from the LIFO slot in a row before the ring is served.
constexpr std::uint32_t kLifoRuns = 3;
// Maximum number of envelopes that a worker takes from a lane at a time, without and with other
// work.
constexpr std::uint32_t kLaneBatch = 1024;
constexpr std::uint32_t kLaneBatchBusy = 256;
// A worker without work searches for kSearch. After kSearchSpin it yields its CPU between attempts,
// because the threads that produce work may need it.
constexpr auto kSearchSpin = std::chrono::microseconds(5);
constexpr auto kSearch = std::chrono::microseconds(40);
// The period at which a sleeping worker monitors the lanes, and the number of periods without any
// busy worker after which it stops.
constexpr auto kMonitorPeriod = std::chrono::microseconds(250);
constexpr int kQuietPeriods = 8;

// Under light load, a worker has this time for the work that has woken it, before it wakes another
// one merely to poll.
constexpr auto kTimeAlone = std::chrono::microseconds(500);

std::atomic<std::uint64_t> next_pool_id{1};

}  // namespace

WorkerPool::WorkerPool(std::size_t workers, bool with_lanes)
    : id_(next_pool_id.fetch_add(1)), with_lanes_(with_lanes) {
  for (std::size_t i = 0; i < workers; ++i) {
    auto worker = std::make_unique<Worker>();
    worker->pool = this;
    worker->index = static_cast<std::uint32_t>(i);
    worker->random = 0x9e3779b97f4a7c15ull * (i + 1);
    workers_.push_back(std::move(worker));
  }
  sleeping_.reserve(workers);
}

WorkerPool::~WorkerPool() {
  stop(std::chrono::steady_clock::time_point::max());
  // Threads may have put messages into their lanes while the system stopped.
  for (const auto& lane : lane_storage_)
    while (!lane->empty())
      lane->drain(SubmissionLane::kCapacity,
                  [](Cell*, std::uint64_t, Envelope* oldest, Envelope*, std::uint32_t count) {
                    while (count-- > 0) delete_envelope(std::exchange(oldest, oldest->next));
                  });
}

Status WorkerPool::start() {
  if (poller_) {
    poller_->attach(*this);
    is_serving_ = true;
    give_up_poller();
  }
  const char* const name = with_lanes_ ? "goakt-worker" : "goakt-system";
  for (auto& worker : workers_) {
    GOAKT_TRY(worker->thread,
              start_thread(name, ThreadRole::application, [this, w = worker.get()] { run(*w); }));
  }
  return {};
}

bool WorkerPool::stop(std::chrono::steady_clock::time_point deadline) {
  release_poller();
  if (stopping_.exchange(true)) return true;
  for (auto& worker : workers_) {
    MutexLock lock(sleep_mutex_);
    worker->wake.store(1, std::memory_order_release);
    syscall(SYS_futex, &worker->wake, FUTEX_WAKE_PRIVATE, 1, nullptr, nullptr, 0);
  }
  bool all_ended = true;
  for (auto& worker : workers_) {
    if (!worker->thread.joinable()) continue;
    if (worker->ended.wait_for(deadline - std::chrono::steady_clock::now())) {
      worker->thread.join();
    } else {
      worker->thread.detach();
      all_ended = false;
    }
  }
  return all_ended;
}

void WorkerPool::run(Worker& worker) {
  this_thread.worker = &worker;
  worker.thread_id.store(::gettid(), std::memory_order_relaxed);
  ensure_signal_stack();
  if (poller_) enlist_thread();
  worker.busy.store(true, std::memory_order_relaxed);
  run_turns(worker);
  this_thread.worker = nullptr;
  worker.ended.finish({});
}

bool WorkerPool::run_one(Worker& worker) {
  Cell* const cell = take_next(worker);
  if (cell == nullptr) return false;
  worker.turns.store(worker.turns.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
  if (run_turn(*cell) == TurnEnd::yielded) requeue(worker, *cell);
  return true;
}

void WorkerPool::redistribute(std::size_t index) {
  Worker& worker = *workers_[index];
  if (worker.lifo.load(std::memory_order_relaxed) != nullptr)
    if (Cell* cell = worker.lifo.exchange(nullptr, std::memory_order_acq_rel))
      push_global({&cell, 1});
  // Other workers can steal from the ring, if one is awake.
  if (!worker.ring.empty()) published();
  // kGlobalEvery long turns can take many seconds. An earlier check could starve the ring.
  const std::uint32_t round = worker.ring.size() + 1;
  if (worker.until_global.load(std::memory_order_relaxed) > round)
    worker.until_global.store(round, std::memory_order_relaxed);
}

void WorkerPool::schedule_behind(Cell& cell) {
  Worker* worker = this_thread.worker;
  if (worker == nullptr || worker->pool != this) {
    Cell* const one = &cell;
    return push_global({&one, 1});
  }
  Cell* former = worker->lifo.exchange(&cell, std::memory_order_acq_rel);
  if (former != nullptr) requeue(*worker, *former);
}

void WorkerPool::requeue(Worker& worker, Cell& cell) {
  if (worker.ring.push(&cell)) {
    // A single actor is what this worker runs next: no need to wake another one.
    if (worker.ring.size() > 1) published();
    return;
  }
  // The ring is full: move half of it to the global queue.
  std::array<Cell*, RunRing<Cell>::kCapacity / 2 + 1> moved{&cell};
  std::size_t count = 1;
  while (count < moved.size()) {
    Cell* const taken = worker.ring.pop();
    if (taken == nullptr) break;
    moved[count++] = taken;
  }
  push_global(std::span(moved).first(count));
}

void WorkerPool::push_global(std::span<Cell* const> cells) {
  {
    MutexLock lock(global_mutex_);
    global_.insert(global_.end(), cells.begin(), cells.end());
    global_count_.store(global_.size(), std::memory_order_relaxed);
  }
  published();
}

void WorkerPool::published() {
  light_fence();
  const std::uint32_t idle = idle_.load(std::memory_order_relaxed);
  if (idle >= kSleeper && (idle & kSearchers) == 0) wake_one();
}

void WorkerPool::wake_one() {
  MutexLock lock(sleep_mutex_);
  if ((idle_.load(std::memory_order_relaxed) & kSearchers) != 0) return;
  // The worker that slept last has the warmest cache. The poller is disturbed last.
  const bool is_polling = sleeping_.empty();
  Worker* const worker = is_polling ? std::exchange(polling_, nullptr) : sleeping_.back();
  if (worker == nullptr) return;
  if (!is_polling) sleeping_.pop_back();
  idle_.fetch_add(kSearcher - kSleeper, std::memory_order_seq_cst);
  worker->wake.store(1, std::memory_order_release);
  lock.unlock();
  if (is_polling)
    poller_->interrupt();
  else
    syscall(SYS_futex, &worker->wake, FUTEX_WAKE_PRIVATE, 1, nullptr, nullptr, 0);
}

Cell* WorkerPool::next(Worker& worker) {
  const std::uint32_t picks = worker.until_global.load(std::memory_order_relaxed) - 1;
  if (GOAKT_LIKELY(picks != 0)) {
    worker.until_global.store(picks, std::memory_order_relaxed);
  } else {
    worker.until_global.store(kGlobalEvery, std::memory_order_relaxed);
    if (is_serving()) run_jobs_between_turns(worker);
    if (with_lanes_) drain_some_lane(worker, kLaneBatchBusy);
    if (Cell* cell = take_global(worker)) return cell;
  }
  if (worker.lifo.load(std::memory_order_relaxed) != nullptr) {
    Cell* cell = worker.lifo.exchange(nullptr, std::memory_order_acq_rel);
    if (cell != nullptr) {
      if (++worker.lifo_runs <= kLifoRuns || worker.ring.empty()) return cell;
      requeue(worker, *cell);
    }
  }
  worker.lifo_runs = 0;
  if (Cell* cell = take_queued(worker)) return cell;
  return find_work_or_sleep(worker);
}

Cell* WorkerPool::take_next(Worker& worker) {
  Cell* const cell = worker.lifo.exchange(nullptr, std::memory_order_acq_rel);
  return cell != nullptr ? cell : take_queued(worker);
}

Cell* WorkerPool::take_queued(Worker& worker) {
  // With a million actors hardly any is in the cache: prefetch the next ones.
  constexpr std::uint32_t kAhead = 3;
  if (const Cell* later = worker.ring.peek(kAhead)) {
    __builtin_prefetch(later);
    __builtin_prefetch(&later->inbox, 1);
  }
  if (const Cell* second = worker.ring.peek(1)) second->inbox.prefetch_newest();
  if (Cell* cell = worker.ring.pop()) return cell;
  if (with_lanes_ && drain_some_lane(worker, kLaneBatch))
    if (Cell* cell = worker.ring.pop()) return cell;
  if (Cell* cell = take_global(worker)) return cell;
  return steal(worker);
}

Cell* WorkerPool::take_global(Worker& worker) {
  if (global_count_.load(std::memory_order_relaxed) == 0) return nullptr;
  MutexLock lock(global_mutex_);
  const std::size_t count = global_count_.load(std::memory_order_relaxed);
  if (count == 0) return nullptr;
  // A fair share, so that the other workers find something, too.
  const std::size_t share =
      std::min<std::size_t>(count / workers_.size() + 1, RunRing<Cell>::kCapacity / 2);
  Cell* const result = global_.front();
  std::size_t taken = 1;
  while (taken < std::min(share, count) && worker.ring.push(global_[taken])) ++taken;
  global_.erase(global_.begin(), global_.begin() + static_cast<std::ptrdiff_t>(taken));
  global_count_.store(count - taken, std::memory_order_relaxed);
  return result;
}

Cell* WorkerPool::steal(Worker& worker) {
  const std::size_t count = workers_.size();
  if (count < 2) return nullptr;
  worker.random = worker.random * 6364136223846793005ull + 1442695040888963407ull;
  const std::size_t start = (worker.random >> 33) % count;
  for (std::size_t i = 0; i < count; ++i) {
    Worker& victim = *workers_[(start + i) % count];
    if (&victim == &worker) continue;
    Cell* cell = victim.ring.steal_into(worker.ring);
    // The actor in the slot is taken last: its worker is about to run it, unless that one is in a
    // long turn.
    if (cell == nullptr && victim.lifo.load(std::memory_order_relaxed) != nullptr &&
        worker.lifo_runs++ > 8)
      cell = victim.lifo.exchange(nullptr, std::memory_order_acq_rel);
    if (cell != nullptr) {
      worker.steals.store(worker.steals.load(std::memory_order_relaxed) + 1,
                          std::memory_order_relaxed);
      return cell;
    }
  }
  return nullptr;
}

WorkerPool::Pending WorkerPool::pending(const Worker& worker) const {
  if (stopping_.load(std::memory_order_relaxed)) return Pending::unclaimed;
  if (global_count_.load(std::memory_order_relaxed) != 0) return Pending::unclaimed;
  const bool has_jobs = is_serving();
  if (has_jobs && poller_->queued() != 0) return Pending::unclaimed;
  for (const auto& other : workers_)
    if (other.get() != &worker && (!other->ring.empty() || (has_jobs && !other->jobs.empty())))
      return Pending::unclaimed;
  auto result = Pending::nothing;
  const std::uint32_t lanes = lane_count_.load(std::memory_order_acquire);
  for (std::uint32_t i = 0; i < lanes; ++i) {
    const SubmissionLane& lane = *lanes_[i].load(std::memory_order_relaxed);
    if (lane.empty()) continue;
    if (busy_drainer_of(lane) == nullptr) return Pending::unclaimed;
    result = Pending::claimed;
  }
  return result;
}

// A job runs only when no actor is ready, so that the output of all of them leaves together.
Cell* WorkerPool::find_work_or_sleep(Worker& worker) {
  worker.busy.store(false, std::memory_order_relaxed);
  worker.turn.now_uses = 0;
  while (!stopping_.load(std::memory_order_relaxed)) {
    Work work{nullptr, is_serving() ? take_job(worker) : nullptr};
    if (work.job == nullptr) work = wait_for_work(worker);
    if (work.job != nullptr) {
      run_job(worker, *work.job);
      work.actor = take_next(worker);
    }
    if (work.actor != nullptr) {
      worker.lifo_runs = 0;
      worker.busy.store(true, std::memory_order_relaxed);
      return work.actor;
    }
  }
  return nullptr;
}

void WorkerPool::set_watched(bool is_watched) {
  if (is_watched_.load(std::memory_order_relaxed) == is_watched) return;
  is_watched_ = is_watched;
  on_watch_(is_watched);
}

// A worker that counts as sleeping passes end_sleep() before it runs anything, and the mutex orders
// the two.
void WorkerPool::try_unwatch() {
  if (!is_idle()) return;
  MutexLock lock(sleep_mutex_);
  if (is_idle() && (polling_ != nullptr || !is_serving())) set_watched(false);
}

// Returns nothing if the worker has got jobs from the poller, or the pool stops.
WorkerPool::Work WorkerPool::wait_for_work(Worker& worker) {
  // After a job, more work is most likely to come from a socket, which a search would not find.
  if (!std::exchange(worker.has_run_job, false))
    idle_.fetch_add(kSearcher, std::memory_order_relaxed);
  else if (!sleep(worker, false))
    return {};
  do {
    worker.has_searched = true;
    if (const Work found = search(worker); found.is_found()) {
      end_search(worker, found);
      return found;
    }
  } while (!stopping_.load(std::memory_order_relaxed) && sleep(worker, true));
  return {};
}

WorkerPool::Work WorkerPool::take_work(Worker& worker) {
  if (Cell* cell = take_queued(worker)) return {cell, nullptr};
  if (!is_serving()) return {};
  polling::Job* const job = take_job(worker);
  return {nullptr, job != nullptr ? job : steal_job()};
}

WorkerPool::Work WorkerPool::search(Worker& worker) {
  if (stopping_.load(std::memory_order_relaxed)) return {};
  if (const Work found = take_work(worker); found.is_found()) return found;
  // It takes several attempts to steal an actor from a slot.
  const auto has_full_slot = [](const auto& other) {
    return other->lifo.load(std::memory_order_relaxed) != nullptr;
  };
  if (!worker.pace.should_spin() && std::ranges::none_of(workers_, has_full_slot)) return {};
  const Work found = spin(worker);
  worker.pace.on_spin(found.is_found());
  return found;
}

WorkerPool::Work WorkerPool::spin(Worker& worker) {
  const auto start = std::chrono::steady_clock::now();
  for (;;) {
    for (int i = 0; i < 8; ++i) {
      for (int p = 0; p < 8; ++p) spin_pause();
      if (stopping_.load(std::memory_order_relaxed)) return {};
      if (const Work found = take_work(worker); found.is_found()) return found;
    }
    const auto searched = std::chrono::steady_clock::now() - start;
    if (searched > kSearch) return {};
    if (searched > kSearchSpin) sched_yield();
  }
}

void WorkerPool::end_search(Worker& worker, const Work& found) {
  // It keeps its lanes only if it is going to run an actor.
  worker.busy.store(found.actor != nullptr, std::memory_order_relaxed);
  if ((idle_.fetch_sub(kSearcher, std::memory_order_relaxed) & kSearchers) != 1) return;
  // The last searching worker has found something. If there is more work, wake another worker.
  const Pending left = pending(worker);
  if (left == Pending::unclaimed || !worker.ring.empty())
    published();
  else if (left == Pending::claimed)
    lane_filled();
}

// Sleeps until there may be work. Returns true if the worker is counted as searching then, and
// false if it has only got jobs from the poller.
bool WorkerPool::sleep(Worker& worker, bool is_searching) {
  worker.pace.on_sleep(std::chrono::steady_clock::now());
  worker.is_polling = is_serving() && try_take_poller();
  MutexLock lock(sleep_mutex_);
  worker.wake.store(0, std::memory_order_relaxed);
  if (worker.is_polling)
    polling_ = &worker;
  else
    sleeping_.push_back(&worker);
  const std::uint32_t before =
      idle_.fetch_add(kSleeper - (is_searching ? kSearcher : 0), std::memory_order_relaxed);
  lock.unlock();
  // A thread that publishes work wakes nobody if it sees a searcher or no sleeper. The fence makes
  // its work visible, so only a worker that has ended one of these states needs it.
  if (std::exchange(worker.has_searched, false) || (before & ~kMonitored) < kSleeper) heavy_fence();
  for (;;) {
    const Pending found = pending(worker);
    if (found == Pending::unclaimed) return end_sleep(worker, true);
    if (found == Pending::nothing ||
        (idle_.fetch_or(kMonitored, std::memory_order_relaxed) & kMonitored) != 0)
      break;
    if (monitor_lanes(worker)) return end_sleep(worker, true);
    heavy_fence();
  }
  // That costs two system calls for each sleep, which pays only against the frequent checks of a
  // pool with a poller.
  if (worker.pace.is_light() && is_serving()) try_unwatch();
  if (worker.is_polling) busy_poll(worker);
  while (!is_roused(worker)) park(worker, {});
  return end_sleep(worker, worker.jobs.empty());
}

bool WorkerPool::is_roused(const Worker& worker) const {
  return worker.wake.load(std::memory_order_acquire) != 0 ||
         (worker.is_polling && (!worker.jobs.empty() || !is_serving()));
}

// May return early. The timeout is less than a second.
void WorkerPool::park(Worker& worker, std::optional<Duration> timeout) {
  if (worker.is_polling) return poller_->wait(timeout);
  const timespec ts{.tv_sec = 0, .tv_nsec = timeout.value_or(Duration()).count()};
  syscall(SYS_futex, &worker.wake, FUTEX_WAIT_PRIVATE, 0, timeout ? &ts : nullptr, nullptr, 0);
}

// Sleeps in short periods while other workers are busy, and checks that the lanes move. Returns
// true if there is work for this worker or another thread has woken it.
bool WorkerPool::monitor_lanes(Worker& worker) {
  {
    // Let the other sleeping workers be woken first.
    MutexLock lock(sleep_mutex_);
    if (const auto it = std::find(sleeping_.begin(), sleeping_.end(), &worker);
        it != sleeping_.end())
      std::rotate(sleeping_.begin(), it, it + 1);
  }
  bool is_needed = false;
  std::array<std::uint32_t, kMaxLanes> drained{};
  for (int quiet = 0; quiet < kQuietPeriods && !is_needed;) {
    const std::uint32_t lanes = lane_count_.load(std::memory_order_acquire);
    for (std::uint32_t i = 0; i < lanes; ++i)
      drained[i] = lanes_[i].load(std::memory_order_relaxed)->drained_count();
    park(worker, kMonitorPeriod);
    is_needed = is_roused(worker) || stopping_.load(std::memory_order_relaxed);
    for (std::uint32_t i = 0; i < lanes; ++i) {
      SubmissionLane& lane = *lanes_[i].load(std::memory_order_relaxed);
      if (lane.empty() || lane.drained_count() != drained[i]) continue;
      lane.last_drainer.store(&worker, std::memory_order_relaxed);
      is_needed = true;
    }
    const std::uint32_t idle = idle_.load(std::memory_order_relaxed) & ~kMonitored;
    quiet = idle / kSleeper == workers_.size() ? quiet + 1 : 0;
  }
  idle_.fetch_and(~kMonitored, std::memory_order_relaxed);
  return is_needed;
}

// Returns true if the worker is counted as searching, as it always is if it has been woken.
bool WorkerPool::end_sleep(Worker& worker, bool searches) {
  MutexLock lock(sleep_mutex_);
  const bool is_woken = worker.is_polling ? std::exchange(polling_, nullptr) == nullptr
                                          : std::erase(sleeping_, &worker) == 0;
  if (!is_woken) idle_.fetch_add((searches ? kSearcher : 0) - kSleeper, std::memory_order_seq_cst);
  set_watched(true);
  lock.unlock();
  if (worker.pace.is_light()) worker.alone_until = std::chrono::steady_clock::now() + kTimeAlone;
  if (std::exchange(worker.is_polling, false)) give_up_poller();
  return is_woken || searches;
}

std::size_t WorkerPool::queued() const {
  std::size_t count = global_count_.load(std::memory_order_relaxed);
  for (const auto& worker : workers_) count += worker->ring.size();
  return count;
}

std::uint64_t WorkerPool::begun() const {
  std::uint64_t count = 0;
  for (const auto& worker : workers_) count += worker->turns.load(std::memory_order_relaxed);
  return count;
}

}  // namespace goakt::internal
