#include "goakt/actor/internal/dispatch/watchdog.h"

#include "goakt/base/thread_role.h"

namespace goakt::internal {

Watchdog::Watchdog(WorkerPool& pool, std::chrono::milliseconds limit,
                   std::function<void(const Stall&)> report)
    : pool_(pool), limit_ms_(limit.count()), report_(std::move(report)), observed_(pool.size()) {}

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
      changed_.wait(lock, [this]() GOAKT_REQUIRES(mutex_) {
        return stopping_ || !asleep_.load(std::memory_order_relaxed);
      });
      continue;
    }
    changed_.wait_for(lock, kPeriod, [this]() GOAKT_REQUIRES(mutex_) { return stopping_; });
    if (stopping_) return;
    lock.unlock();
    check(Clock::now());
    lock.lock();
  }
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
