#include "goakt/actor/internal/dispatch/timers.h"

#include "goakt/base/async/thread.h"

#include <algorithm>

namespace goakt::internal {

namespace {

constexpr std::chrono::milliseconds kTick{1};

std::atomic<std::uint32_t> next_thread{0};

}  // namespace

Timers::Timers(Clock& clock) : clock_(clock), start_(clock.now()) {}

Timers::~Timers() {
  stop();
}

Status Timers::start() {
  MutexLock lock(sleep_mutex_);
  GOAKT_CHECK(wake_up_.open());
  lock.unlock();
  GOAKT_TRY(thread_, start_thread("goakt-timers", ThreadRole::shared, [this] { run(); }));
  return {};
}

void Timers::stop() {
  stopping_.store(true, std::memory_order_relaxed);
  {
    MutexLock lock(sleep_mutex_);
    wake_at_.store(0, std::memory_order_relaxed);
    wake_up_.set(Duration::zero());
  }
  if (thread_.joinable()) thread_.join();
  for (Shard& shard : shards_) {
    for (;;) {
      TimerEntry* entry;
      {
        MutexLock lock(shard.mutex);
        entry = shard.wheel.take_any();
      }
      if (entry == nullptr) break;
      entry->use(*entry, false);  // without the lock: its destructor may do anything
      MutexLock lock(shard.mutex);
      shard.wheel.release(*entry);
    }
    shard.bound.store(TimingWheel::kNever, std::memory_order_relaxed);
  }
}

std::int64_t Timers::tick_from(TimePoint due) const {
  const Duration since = due - start_;
  return since <= Duration::zero() ? 0 : since / kTick + (since % kTick != Duration::zero());
}

std::int64_t Timers::now_tick() const {
  return (clock_.now() - start_) / kTick;
}

Timers::Shard& Timers::own_shard() {
  thread_local const std::uint32_t number = next_thread.fetch_add(1, std::memory_order_relaxed);
  return shards_[number % kShards];
}

Timers::Id Timers::link(Shard& shard, TimerEntry& entry, std::int64_t tick) {
  if (shard.wheel.size() == 0) shard.wheel.jump(now_tick());
  shard.wheel.insert(entry, tick);
  if (tick < shard.bound.load(std::memory_order_relaxed))
    shard.bound.store(tick, std::memory_order_seq_cst);
  const auto number = static_cast<std::uint64_t>(&shard - shards_.data());
  return std::uint64_t{entry.generation} << 32 | std::uint64_t{entry.index} * kShards | number;
}

bool Timers::cancel(Id id) {
  Shard& shard = shards_[id % kShards];
  TimerEntry* entry;
  {
    MutexLock lock(shard.mutex);
    entry = shard.wheel.find(static_cast<std::uint32_t>(id) / std::uint32_t{kShards},
                             static_cast<std::uint32_t>(id >> 32));
    if (entry == nullptr) return false;
    shard.wheel.remove(*entry);
    if (entry->trivial) {
      shard.wheel.release(*entry);
      return true;
    }
  }
  entry->use(*entry, false);
  MutexLock lock(shard.mutex);
  shard.wheel.release(*entry);
  return true;
}

std::size_t Timers::fire_due(Shard& shard, std::int64_t now) {
  std::size_t fired = 0;
  if (shard.bound.load(std::memory_order_seq_cst) > now) return 0;
  MutexLock lock(shard.mutex);
  while (TimerEntry* entry = shard.wheel.take_due(now)) {
    lock.unlock();
    entry->use(*entry, true);
    ++fired;
    lock.lock();
    shard.wheel.release(*entry);
  }
  shard.bound.store(shard.wheel.close_bound(), std::memory_order_relaxed);
  return fired;
}

std::size_t Timers::fire_due() {
  const std::int64_t now = now_tick();
  std::size_t fired = 0;
  for (Shard& shard : shards_) fired += fire_due(shard, now);
  return fired;
}

std::size_t Timers::pending() const {
  std::size_t count = 0;
  for (const Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    count += shard.wheel.size();
  }
  return count;
}

std::int64_t Timers::next_tick() const {
  std::int64_t next = TimingWheel::kNever;
  for (const Shard& shard : shards_)
    next = std::min(next, shard.bound.load(std::memory_order_seq_cst));
  return next;
}

TimePoint Timers::next() const {
  const std::int64_t tick = next_tick();
  return tick == TimingWheel::kNever ? TimePoint::max() : time_after(start_, tick * kTick);
}

void Timers::wake_by(std::int64_t tick) {
  MutexLock lock(sleep_mutex_);
  if (tick < wake_at_.load(std::memory_order_relaxed)) set_wake_up(tick);
}

void Timers::set_wake_up(std::int64_t tick) {
  wake_at_.store(tick, std::memory_order_relaxed);
  wake_up_.set(time_after(start_, tick * kTick) - clock_.now());
}

// Waits until a timer may be due. Returns false after stop().
bool Timers::sleep() {
  MutexLock lock(sleep_mutex_);
  if (stopping_.load(std::memory_order_relaxed)) return false;
  // From here on every new timer calls wake_by(), because next_tick() may miss it.
  wake_at_.store(TimingWheel::kNever, std::memory_order_seq_cst);
  if (const std::int64_t next = next_tick(); next != TimingWheel::kNever) set_wake_up(next);
  lock.unlock();
  wake_up_.wait();
  lock.lock();
  wake_at_.store(0, std::memory_order_relaxed);
  return !stopping_.load(std::memory_order_relaxed);
}

void Timers::run() {
  while (sleep()) fire_due();
}

}  // namespace goakt::internal
