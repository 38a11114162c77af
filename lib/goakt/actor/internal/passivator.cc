#include "goakt/actor/internal/passivator.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/system.h"

#include <algorithm>

namespace goakt::internal {

namespace {

std::int64_t timeout_of(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  if (x != nullptr && x->passivation) return x->passivation->timeout().count();
  if (cell.has(kGrain)) return grain_options_of(cell).deactivate_after.count();
  return cell.system->options.passivation_timeout.count();
}

bool are_timers_work(const Cell& cell) {
  return !cell.has(kGrain) || grain_options_of(cell).timers_keep_alive;
}

std::int64_t last_activity_of(const Cell& cell) {
  return cell.last_activity_ms.load(std::memory_order_relaxed);
}

// The same for the actor's own turn, without the timers that do not count.
std::int64_t last_work_of(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  if (x == nullptr || !x->timers || are_timers_work(cell)) return last_activity_of(cell);
  return x->timers->undisturbed_since(cell).value_or(last_activity_of(cell));
}

std::int64_t idle_for(std::int64_t last, std::int64_t now) {
  // The activity may be a little later than a `now` that was read before it.
  return std::max<std::int64_t>(now - last, 0);
}

constexpr std::uint32_t kNotByTime = kSystemActor | kInternal | kLongLived | kCountPassivation;

}  // namespace

bool has_open_work(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  if (has_one_shot_timer(cell)) return true;
  // A repeated timer that is due at the same time must not keep a grain alive.
  if (cell.depth() > 0 && last_work_of(cell) == last_activity_of(cell)) return true;
  if (const Transactions* transactions = transactions_of(cell);
      transactions && transactions->is_busy())
    return true;
  if (x != nullptr && (x->async != nullptr || x->requests != nullptr ||
                       (x->timers && !x->timers->empty() && are_timers_work(cell))))
    return true;
  return cell.system->options.passivation_children == PassivationChildren::keep &&
         cell.first_child != nullptr;
}

Passivator::Passivator(System& system) : system_(system) {}

void Passivator::start() {
  running_.store(true, std::memory_order_release);
}

void Passivator::stop() {
  running_.store(false, std::memory_order_release);
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    system_.timers.cancel(std::exchange(shard.timer, 0));
    shard.heap.clear();
    shard.stopped = 0;
  }
}

Passivator::Shard& Passivator::shard_of(const Cell& cell) {
  return shards_[(reinterpret_cast<std::uintptr_t>(&cell) >> 8) % kShards];
}

// Uses the precise clock, unlike Cell::last_activity_ms, so that a deadline has passed when its
// timer fires.
std::int64_t Passivator::now_ms() const {
  return system_.clock.now().time_since_epoch() / std::chrono::milliseconds(1) -
         system_.started_coarse_ms;
}

void Passivator::add(Cell& cell) {
  if (cell.has(kNotByTime)) return;
  if (const std::int64_t timeout = timeout_of(cell); timeout > 0)
    wait(cell, cell.last_activity_ms.load(std::memory_order_relaxed) + timeout);
}

void Passivator::resumed(Cell& cell) {
  if (!cell.has(kPassivationParked)) return;
  cell.flags.fetch_and(~std::uint32_t{kPassivationParked}, std::memory_order_relaxed);
  add(cell);
}

void Passivator::wait(Cell& cell, std::int64_t due) {
  Shard& shard = shard_of(cell);
  MutexLock lock(shard.mutex);
  if (!running_.load(std::memory_order_acquire)) return;
  shard.heap.push_back({&cell, cell.generation.load(std::memory_order_relaxed), due});
  std::push_heap(shard.heap.begin(), shard.heap.end(), later);
  arm(shard);
}

void Passivator::removed(const Cell& cell) {
  if (cell.has(kNotByTime)) return;
  Shard& shard = shard_of(cell);
  MutexLock lock(shard.mutex);
  if (++shard.stopped >= kMinToCompact && shard.stopped > shard.heap.size() / 2) compact(shard);
}

void Passivator::compact(Shard& shard) {
  std::erase_if(shard.heap, [](const Entry& e) { return !e.cell->is(e.generation); });
  shard.heap.shrink_to_fit();
  std::make_heap(shard.heap.begin(), shard.heap.end(), later);
  shard.stopped = 0;
}

void Passivator::arm(Shard& shard) {
  if (shard.heap.empty()) return;
  const std::int64_t due = shard.heap.front().due;
  if (shard.timer != 0 && due >= shard.armed) return;
  system_.timers.cancel(shard.timer);
  shard.armed = due;
  const TimePoint time(std::chrono::milliseconds(system_.started_coarse_ms + due));
  shard.timer = system_.timers.at(time, [this, &shard] { expire(shard); });
}

void Passivator::expire(Shard& shard) {
  MutexLock lock(shard.mutex);
  if (!running_.load(std::memory_order_acquire)) return;
  shard.timer = 0;
  const std::int64_t now = now_ms();
  while (!shard.heap.empty() && now >= shard.heap.front().due) {
    std::pop_heap(shard.heap.begin(), shard.heap.end(), later);
    Entry entry = shard.heap.back();
    shard.heap.pop_back();
    if (was_active(entry, now)) {
      shard.heap.push_back(entry);
      std::push_heap(shard.heap.begin(), shard.heap.end(), later);
    } else {
      post(*entry.cell, entry.generation, [this](Cell& cell) { review(cell); });
    }
  }
  arm(shard);
}

bool Passivator::was_active(Entry& entry, std::int64_t now) {
  const Cell& cell = *entry.cell;
  // Special cases are decided by review() in the actor's turn, because no other thread may use its
  // extension.
  constexpr std::uint32_t kSpecial =
      kStopping | kSuspended | kPassivationPaused | kPassivationSkipNext | kGrain;
  if (cell.has(kSpecial) || cell.extension.load(std::memory_order_relaxed) != nullptr) return false;
  const std::int64_t left =
      system_.options.passivation_timeout.count() - idle_for(last_activity_of(cell), now);
  if (!cell.is(entry.generation) || left <= 0) return false;
  entry.due = now + left;
  rearmed_.fetch_add(1, std::memory_order_relaxed);
  return true;
}

void Passivator::review(Cell& cell) {
  const std::uint32_t flags = cell.flags.load(std::memory_order_relaxed);
  if ((flags & (kStopping | kPassivating | kMoved)) != 0) return;
  if ((flags & kPassivationPaused) != 0) {
    cell.flags.fetch_or(kPassivationParked, std::memory_order_relaxed);
    return;
  }
  const std::int64_t now = now_ms();
  const std::int64_t timeout = timeout_of(cell);
  if ((flags & kPassivationSkipNext) != 0)
    cell.flags.fetch_and(~std::uint32_t{kPassivationSkipNext}, std::memory_order_relaxed);
  else if ((flags & (kSuspended | kRestarting | kAwaitsRestart | kDeparting | kStoppedForMove)) ==
               0 &&
           !has_open_work(cell)) {
    const std::int64_t left = timeout - idle_for(last_work_of(cell), now);
    if (left <= 0) return begin_stop(cell, StopMode::passivate, nullptr);
    rearmed_.fetch_add(1, std::memory_order_relaxed);
    return wait(cell, now + left);
  }
  wait(cell, now + std::max<std::int64_t>(timeout, 1));
}

std::size_t Passivator::entries() const {
  std::size_t count = 0;
  for (const Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    count += shard.heap.size();
  }
  return count;
}

}  // namespace goakt::internal
