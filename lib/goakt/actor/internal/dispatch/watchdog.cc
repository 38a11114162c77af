#include "goakt/actor/internal/dispatch/watchdog.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/resources.h"

#include <algorithm>
#include <utility>

namespace goakt::internal {

namespace {

// The period of the checks for a pool with a poller, which bounds the delay of its connections, and
// for any pool while its turns are long.
constexpr std::chrono::milliseconds kPollingPeriod{1};
// The period for other pools, and for the measurement of a handler, which asks the kernel.
constexpr std::chrono::milliseconds kStallPeriod{50};
// Shorter work is mostly that of waking up, and would be slowed down by its measurement.
constexpr std::chrono::microseconds kShortestMeasuredWork{100};

}  // namespace

Watchdog::Watchdog(WorkerPool& pool, CellStore& cells, std::chrono::milliseconds limit,
                   std::chrono::milliseconds stall_timeout,
                   std::function<void(const Stall&)> report)
    : pool_(pool),
      cells_(cells),
      limit_ms_(limit.count()),
      stall_timeout_(stall_timeout),
      report_(std::move(report)),
      observed_(pool.size()),
      meter_(pool.size()) {
  sample_.actors.reserve(pool.size());
}

Status Watchdog::start() {
  MutexLock lock(mutex_);
  GOAKT_CHECK(first_check_.open());
  watched_since_ = Clock::now();
  lock.unlock();
  GOAKT_TRY(thread_, start_thread("goakt-watchdog", ThreadRole::application, [this] { run(); }));
  return {};
}

void Watchdog::stop() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    first_check_.set(Duration::zero());
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void Watchdog::turn_ended(const Stall& turn, std::chrono::nanoseconds timeout) {
  const std::chrono::milliseconds limit(limit_ms_.load(std::memory_order_relaxed));
  if (limit.count() == 0 || (turn.age < limit && turn.age < timeout)) return;
  stalls_.fetch_add(1, std::memory_order_relaxed);
  report_(turn);
}

Duration Watchdog::period() const {
  return pool_.has_poller() ? kPollingPeriod : kStallPeriod;
}

void Watchdog::on_watch(bool is_watched) {
  MutexLock lock(mutex_);
  if (stopping_) return;
  if (is_watched) {
    first_check_.set(period());
    if (watched_since_.load() == kUnwatched) watched_since_ = Clock::now();
  } else {
    first_check_.clear();
    if (awaits_first_check_) end_unsampled_work();
  }
}

// Without this, a worker that pauses briefly once in each period would seem idle.
void Watchdog::end_unsampled_work() {
  const TimePoint since = watched_since_.exchange(kUnwatched);
  const TimePoint now = Clock::now();
  if (since <= now - kShortestMeasuredWork) meter_.add({.running = 1}, since, now);
}

// Returns false after stop().
bool Watchdog::wait_for_check(Duration time) {
  MutexLock lock(mutex_);
  // Only a check notices that a stall has ended.
  if (stopping_ || pool_.is_watched() || !stalled_.empty())
    return !changed_.wait_for(lock, time, [this]() GOAKT_REQUIRES(mutex_) { return stopping_; });
  // The pool changes its flag before it calls on_watch(), so the next watch is yet to set the
  // timer.
  awaits_first_check_ = true;
  watched_since_ = kUnwatched;
  lock.unlock();
  first_check_.wait();
  lock.lock();
  awaits_first_check_ = false;
  return !stopping_;
}

void Watchdog::run() {
  std::vector<std::uint32_t> job_marks;
  TimePoint now = Clock::now();
  TimePoint hurries_until = now;
  while (wait_for_check(now < hurries_until ? kPollingPeriod : period())) {
    const TimePoint previous = std::exchange(now, Clock::now());
    beat_.store(static_cast<std::uint32_t>(now.time_since_epoch() / std::chrono::milliseconds(1)),
                std::memory_order_relaxed);
    if (has_long_turns(now - previous)) hurries_until = now + kStallPeriod;
    sample_work(now);
    std::vector<Stall> stalled;
    bool is_active = pool_.has_polled_since(now - period());
    for (std::size_t i = 0; i < observed_.size(); ++i) is_active |= check_worker(i, now, stalled);
    if (pool_.has_overdue_job(job_marks) || pool_.is_unpolled_since(now - period()))
      pool_.stand_in(now + period());
    else if (!is_active)
      pool_.try_unwatch();
    set_stalled(std::move(stalled));
  }
}

// Returns true if the turns of a busy worker may have been longer than their slice since the last
// check.
bool Watchdog::has_long_turns(Duration since_check) const {
  for (std::size_t i = 0; i < observed_.size(); ++i) {
    const Worker& worker = pool_.worker(i);
    const std::uint64_t turns = worker.turns.load(std::memory_order_relaxed) - observed_[i].turn;
    if (worker.turn.running.load(std::memory_order_relaxed) != nullptr &&
        turns <= static_cast<std::uint64_t>(since_check / kTurnSlice))
      return true;
  }
  return false;
}

void Watchdog::sample_work(Clock::time_point now) {
  sample_.running = 0;
  sample_.runnable = pool_.queued();
  sample_.actors.clear();
  for (std::size_t i = 0; i < pool_.size(); ++i) {
    const Worker& worker = pool_.worker(i);
    Cell* const cell = worker.turn.running.load(std::memory_order_acquire);
    // A worker with short turns is often between two of them.
    if (cell != nullptr || worker.busy.load(std::memory_order_relaxed)) ++sample_.running;
    if (worker.lifo.load(std::memory_order_relaxed) != nullptr) ++sample_.runnable;
    if (cell != nullptr) sample_actor(*cell);
  }
  meter_.add(sample_, watched_since_, now);
}

// The root is found now, because a descendant may have stopped when the meter is read.
void Watchdog::sample_actor(Cell& running) {
  const std::uint32_t generation = running.generation.load(std::memory_order_acquire);
  Cell* root = nullptr;
  std::uint32_t root_generation = 0;
  cells_.unless_reused(running, generation, [&] {
    // Its ancestors then exist, and no cell is reused during this call.
    if (!running.accepts(generation)) return;
    root = &running;
    while (!root->has(kGrain) && !is_top_level(*root)) root = root->parent;
    root_generation = root->generation.load(std::memory_order_acquire);
  });
  if (root != nullptr && !root->has(kSystemActor | kInternal))
    sample_.actors.push_back({root, root_generation});
}

std::vector<Watchdog::Stall> Watchdog::stalled_handlers() const {
  MutexLock lock(mutex_);
  return stalled_;
}

void Watchdog::set_stalled(std::vector<Stall> stalled) {
  MutexLock lock(mutex_);
  stalled_ = std::move(stalled);
  stalled_count_ = stalled_.size();
}

// Returns true if the worker has run an actor since the last check. Adds its handler to `stalled`
// if the worker is stalled.
bool Watchdog::check_worker(std::size_t index, Clock::time_point now, std::vector<Stall>& stalled) {
  ObservedTurn& observed = observed_[index];
  const Worker& worker = pool_.worker(index);
  Cell* const cell = worker.turn.running.load(std::memory_order_acquire);
  const std::uint64_t turn = worker.turns.load(std::memory_order_acquire);
  const std::uint64_t processed =
      cell != nullptr ? cell->processed.load(std::memory_order_relaxed) : 0;
  if (cell == nullptr || turn != observed.turn)
    return std::exchange(observed, {turn, now, false, {processed, now}}).turn != turn;

  pool_.redistribute(index);
  const auto stall_of = [&](Clock::duration age) {
    return Stall{cell, cell->generation.load(std::memory_order_acquire),
                 worker.turn.handling.load(std::memory_order_acquire),
                 std::chrono::duration_cast<std::chrono::milliseconds>(age)};
  };

  const std::chrono::milliseconds limit(limit_ms_.load(std::memory_order_relaxed));
  if (limit.count() != 0 && now - observed.since >= limit && !observed.is_reported) {
    const Stall stall = stall_of(now - observed.since);
    // Skip the report if the turn has ended meanwhile.
    if (worker.turns.load(std::memory_order_acquire) == turn &&
        worker.turn.running.load(std::memory_order_acquire) == cell) {
      observed.is_reported = true;
      stalls_.fetch_add(1, std::memory_order_relaxed);
      report_(stall);
    }
  }

  // The runtime's own actors do all their work in tasks, which are not counted as processed.
  if (stall_timeout_.count() == 0 || cell->has(kSystemActor)) return true;
  ObservedHandler& handler = observed.handler;
  if (processed != handler.processed) handler = {processed, now};
  if (now - handler.measured >= kStallPeriod) measure(handler, worker, now);
  if (handler.age >= stall_timeout_) stalled.push_back(stall_of(handler.age));
  return true;
}

void Watchdog::measure(ObservedHandler& handler, const Worker& worker, Clock::time_point now) {
  // A check that is late means that the whole process has not run.
  const auto elapsed =
      std::min<Clock::duration>(now - std::exchange(handler.measured, now), 2 * kStallPeriod);
  const auto thread = thread_activity(worker.thread_id.load(std::memory_order_relaxed));
  if (thread && thread->is_runnable)
    handler.age += thread->cpu_time - handler.cpu_time.value_or(thread->cpu_time);
  else
    handler.age += elapsed;
  if (thread) handler.cpu_time = thread->cpu_time;
}

}  // namespace goakt::internal
