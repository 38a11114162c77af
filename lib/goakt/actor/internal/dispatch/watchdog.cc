#include "goakt/actor/internal/dispatch/watchdog.h"

#include "goakt/base/resources.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <utility>

namespace goakt::internal {

Watchdog::Watchdog(WorkerPool& pool, std::chrono::milliseconds limit,
                   std::chrono::milliseconds stall_timeout,
                   std::function<void(const Stall&)> report)
    : pool_(pool),
      limit_ms_(limit.count()),
      stall_timeout_(stall_timeout),
      report_(std::move(report)),
      observed_(pool.size()),
      handlers_(pool.size()) {}

void Watchdog::start() {
  thread_ = std::thread([this] { run(); });
}

void Watchdog::stop() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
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

void Watchdog::wake_thread() {
  {
    MutexLock lock(mutex_);
    asleep_.store(false, std::memory_order_seq_cst);
  }
  changed_.notify_all();
}

void Watchdog::run() {
  name_thread("goakt-watchdog", ThreadRole::application);
  MutexLock lock(mutex_);
  while (!stopping_) {
    // seq_cst pairs with wake(), before which the pool counts the worker as awake: either wake()
    // sees that this thread sleeps, or this thread sees the worker.
    asleep_.store(true, std::memory_order_seq_cst);
    if (!pool_.is_idle()) asleep_.store(false, std::memory_order_seq_cst);
    if (asleep_.load(std::memory_order_relaxed)) {
      set_stalled({});
      changed_.wait(lock, [this]() GOAKT_REQUIRES(mutex_) {
        return stopping_ || !asleep_.load(std::memory_order_relaxed);
      });
      continue;
    }
    changed_.wait_for(lock, kPeriod, [this]() GOAKT_REQUIRES(mutex_) { return stopping_; });
    if (stopping_) return;
    lock.unlock();
    const Clock::time_point now = Clock::now();
    check(now);
    std::vector<Stall> stalled = find_stalled(now);
    lock.lock();
    set_stalled(std::move(stalled));
  }
}

std::vector<Watchdog::Stall> Watchdog::stalled_handlers() const {
  MutexLock lock(mutex_);
  return stalled_;
}

void Watchdog::set_stalled(std::vector<Stall> stalled) {
  stalled_ = std::move(stalled);
  stalled_count_ = stalled_.size();
}

std::vector<Watchdog::Stall> Watchdog::find_stalled(Clock::time_point now) {
  std::vector<Stall> stalled;
  if (stall_timeout_.count() == 0) return stalled;
  for (std::size_t i = 0; i < handlers_.size(); ++i) {
    ObservedHandler& handler = handlers_[i];
    const Worker& worker = pool_.worker(i);
    Cell* const cell = worker.turn.running.load(std::memory_order_acquire);
    const std::uint64_t turn = worker.turns.load(std::memory_order_acquire);
    const std::uint64_t processed =
        cell != nullptr ? cell->processed.load(std::memory_order_relaxed) : 0;
    // The runtime's own actors do all their work in tasks, which are not counted as processed.
    if (cell == nullptr || cell->has(kSystemActor) || turn != handler.turn ||
        processed != handler.processed) {
      handler = ObservedHandler{turn, processed, now};
      continue;
    }
    // A check that is late means that the whole process has not run.
    const auto elapsed =
        std::min<Clock::duration>(now - std::exchange(handler.seen, now), 2 * kPeriod);
    const auto thread = thread_activity(worker.thread_id.load(std::memory_order_relaxed));
    if (thread && thread->is_runnable)
      handler.age += thread->cpu_time - handler.cpu_time.value_or(thread->cpu_time);
    else
      handler.age += elapsed;
    if (thread) handler.cpu_time = thread->cpu_time;
    if (handler.age >= stall_timeout_)
      stalled.push_back({cell, cell->generation.load(std::memory_order_acquire),
                         worker.turn.handling.load(std::memory_order_acquire),
                         std::chrono::duration_cast<std::chrono::milliseconds>(handler.age)});
  }
  return stalled;
}

void Watchdog::check(Clock::time_point now) {
  beat_.fetch_add(1, std::memory_order_relaxed);
  const std::chrono::milliseconds limit(limit_ms_.load(std::memory_order_relaxed));
  for (std::size_t i = 0; i < observed_.size(); ++i) {
    ObservedTurn& observed = observed_[i];
    const Worker& worker = pool_.worker(i);
    Cell* cell = worker.turn.running.load(std::memory_order_acquire);
    const std::uint64_t turn = worker.turns.load(std::memory_order_acquire);
    if (cell == nullptr || turn != observed.turn) {
      observed = ObservedTurn{turn, now, false};
      continue;
    }
    if (now - observed.since < kPeriod / 2) continue;
    pool_.redistribute(i);
    if (limit.count() == 0 || now - observed.since < limit || observed.reported) continue;
    Stall stall{cell, cell->generation.load(std::memory_order_acquire),
                worker.turn.handling.load(std::memory_order_acquire),
                std::chrono::duration_cast<std::chrono::milliseconds>(now - observed.since)};
    // Skip the report if the turn has ended meanwhile.
    if (worker.turns.load(std::memory_order_acquire) != turn ||
        worker.turn.running.load(std::memory_order_acquire) != cell)
      continue;
    observed.reported = true;
    stalls_.fetch_add(1, std::memory_order_relaxed);
    report_(stall);
  }
}

}  // namespace goakt::internal
