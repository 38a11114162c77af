#include "goakt/actor/internal/evictor.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/pool.h"
#include "goakt/base/resources.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <tuple>

namespace goakt::internal {

namespace {

// Between two measurements, below and above half of the limit.
constexpr Duration kRelaxedMemoryInterval = std::chrono::seconds(1);
constexpr Duration kCloseMemoryInterval = std::chrono::milliseconds(100);
// A round in a large heap takes time, in which it holds locks that others need. So the next one
// waits this many times as long, up to a maximum, unless the process grows.
constexpr int kMemoryPauseFactor = 10;
constexpr Duration kMaxMemoryPause = std::chrono::seconds(3);
// From this percentage of memory::limit() on, all resident memory counts.
constexpr std::uint64_t kFatalPercent = 95;
// Reading the resident size takes about as long as one activation.
constexpr std::uint32_t kActivationsPerReading = 64;
// No process gets new pages faster than this.
constexpr std::uint64_t kMaxGrowthPerMs = std::uint64_t{16} << 20;
// A short queue is accepted even if the memory is exhausted, so that other actors keep working.
constexpr std::uint64_t kMinBacklogAllowance = std::uint64_t{64} << 10;

// Reads the resident size after each `step`, which is cheap. Calls `round` when that has reached
// `size`, or when `latest` has passed.
void await_growth(System& system, Duration step, TimePoint latest, std::uint64_t size,
                  const std::function<void()>& round) {
  system.timers.after(step, [&system, step, latest, size, round] {
    system.dispatcher.submit(ThreadPool::eviction, [&system, step, latest, size, round] {
      if (system.clock.now() >= latest || memory::anonymous() >= size) return round();
      await_growth(system, step, latest, size, round);
    });
  });
}

}  // namespace

void Evictor::start() {
  is_running_ = true;
  const SystemOptions& options = system_.options;
  if (options.eviction || options.memory.actor_policy)
    run_after(options.eviction_interval, &Evictor::check_actors);
  // The memory of the process must not influence a deterministic test.
  if (system_.dispatcher.seeded() && !system_.options.memory_usage_percent) return;
  is_watching_memory_ = true;
  read_limit();
  run_after(kCloseMemoryInterval, &Evictor::check_memory);
}

void Evictor::read_limit() {
  const std::uint64_t room = memory::limit();
  const std::uint64_t configured = system_.options.memory.limit;
  fatal_size_ = room / 100 * kFatalPercent;
  limit_ = configured != 0 ? std::min(configured, room) : room;
}

void Evictor::run_after(Duration delay, void (Evictor::*round)()) {
  system_.timers.after(delay, [this, round] {
    system_.dispatcher.submit(ThreadPool::eviction, [this, round] {
      if (is_running_) (this->*round)();
    });
  });
}

void Evictor::check_actors() {
  const SystemOptions& options = system_.options;
  const std::size_t actors = system_.facade->num_actors();
  if (options.eviction)
    if (const std::size_t excess = options.eviction->count_to_evict(actors); excess != 0)
      evict(options.eviction->policy(), excess);
  if (options.memory.actor_policy && level_ != MemoryLevel::ample) {
    const std::size_t share = actors * static_cast<std::size_t>(options.memory.actor_percent) / 100;
    evict(*options.memory.actor_policy, std::max<std::size_t>(share, 1));
  }
  run_after(options.eviction_interval, &Evictor::check_actors);
}

void Evictor::check_memory() {
  const SystemOptions& options = system_.options;
  const TimePoint begin = system_.clock.now();
  read_limit();
  const std::uint64_t limit = limit_;
  const std::uint64_t fatal_size = fatal_size_;
  const std::uint64_t in_use = measure_memory(limit, fatal_size);
  in_use_ = in_use;
  const MemoryLevel level = level_at(in_use, limit);
  const MemoryLevel before = level_.exchange(level);
  set_ceiling(limit, fatal_size);
  system_.backlogs.on_measured(level == MemoryLevel::exhausted);
  if (level > before)
    options.logger.warn(level == MemoryLevel::exhausted
                            ? "memory is exhausted; no grains are activated"
                            : "memory is short; idle grains are deactivated",
                        {{"bytes", in_use}, {"limit", limit}});
  else if (level != before && before == MemoryLevel::exhausted)
    options.logger.info("grains are activated again", {{"bytes", in_use}, {"limit", limit}});
  if (level != MemoryLevel::ample && options.memory.evict_percent != 0)
    system_.hooks.grains->evict_idle();
  const TimePoint end = system_.clock.now();
  const Duration pause = std::min<Duration>(kMemoryPauseFactor * (end - begin), kMaxMemoryPause);
  const Duration step = in_use < limit / 2 ? kRelaxedMemoryInterval : kCloseMemoryInterval;
  await_growth(system_, step, end + pause, settled_size_ + limit / 100, [this] {
    if (is_running_) check_memory();
  });
}

void Evictor::set_ceiling(std::uint64_t limit, std::uint64_t fatal_size) {
  const auto percent = static_cast<std::uint64_t>(system_.options.memory.refuse_percent);
  if (percent == 0 || limit == 0 || system_.options.memory_usage_percent) return;
  ceiling_ = std::max(limit / 100 * percent, std::min(settled_size_ + limit / 100, fatal_size));
  is_at_ceiling_ = false;
}

void Evictor::note_activation() {
  if (activations_.fetch_add(1, std::memory_order_relaxed) % kActivationsPerReading != 0) return;
  if (is_watching_memory_ && !is_memory_exhausted() && memory::anonymous() >= ceiling_)
    is_at_ceiling_ = true;
}

std::uint64_t Evictor::backlog_allowance() {
  const auto percent = static_cast<std::uint64_t>(system_.options.memory.refuse_percent);
  const std::uint64_t limit = limit_;
  if (percent == 0 || limit == 0) return kNoAllowanceNeeded;
  if (!system_.options.memory_usage_percent) note_growth(limit);
  const std::uint64_t in_use = in_use_;
  const std::uint64_t exhausted = limit / 100 * percent;
  if (in_use < std::min(limit / 2, exhausted)) return kNoAllowanceNeeded;
  if (in_use >= fatal_size_) return 0;
  return std::max(exhausted - std::min(in_use, exhausted), kMinBacklogAllowance);
}

void Evictor::note_growth(std::uint64_t limit) {
  const std::int64_t now = system_.now_ms();
  std::int64_t due = next_reading_ms_;
  if (now < due || !next_reading_ms_.compare_exchange_strong(due, now + 1)) return;
  const std::uint64_t resident = memory::anonymous();
  // As in measure_memory(), all resident memory counts while the process grows.
  if (resident >= settled_size_ + limit / 100) in_use_ = resident;
  const std::uint64_t until_half = limit / 2 - std::min(resident, limit / 2);
  next_reading_ms_ = now + 1 + static_cast<std::int64_t>(until_half / kMaxGrowthPerMs);
}

std::uint64_t Evictor::measure_memory(std::uint64_t limit, std::uint64_t fatal_size) {
  if (const auto& percent = system_.options.memory_usage_percent)
    return limit / 100 * static_cast<std::uint64_t>(std::max(percent(), 0));
  std::uint64_t resident = memory::anonymous();
  if (level_at(resident, limit) == MemoryLevel::ample) return settled_size_ = resident;
  memory::trim();
  resident = memory::anonymous();
  // What the allocators keep for reuse does not count, or the node would evict and refuse for ever
  // after one peak. But while the process grows, that memory is evidently of no use to it, and
  // just below the limit that the kernel enforces, there is no room to find that out.
  if (resident >= settled_size_ + limit / 100 || resident >= fatal_size)
    return settled_size_ = resident;
  settled_size_ = std::min(settled_size_.load(), resident);
  const std::uint64_t allocated = memory::allocated();
  const std::uint64_t pooled = pool::free_bytes() + system_.cells.free_bytes(sizeof(CellExtension));
  return allocated - std::min(pooled, allocated);
}

Evictor::MemoryLevel Evictor::level_at(std::uint64_t in_use, std::uint64_t limit) const {
  const auto has_reached = [&](int percent) {
    return percent != 0 && limit != 0 &&
           in_use >= limit / 100 * static_cast<std::uint64_t>(percent);
  };
  const MemoryLimits& limits = system_.options.memory;
  if (has_reached(limits.refuse_percent)) return MemoryLevel::exhausted;
  return has_reached(limits.evict_percent) ? MemoryLevel::scarce : MemoryLevel::ample;
}

std::vector<Pid> Evictor::candidates(EvictionPolicy policy) const {
  // GoAkt compares whole seconds of activity. The order of the spawns makes the result
  // deterministic.
  struct Candidate {
    std::int64_t activity;
    std::uint64_t processed;
    std::uint64_t sequence;
    Pid pid;
  };

  std::vector<Candidate> found;
  for (const Pid& pid : system_.facade->actors()) {
    const Cell& cell = *PidAccess::cell(pid);
    if (cell.has(kSingleton)) continue;
    // The time of the last activity is stored at the end of a turn.
    const std::int64_t activity = cell.inbox.seems_idle()
                                      ? cell.last_activity_ms.load(std::memory_order_relaxed)
                                      : system_.now_ms();
    found.push_back({activity / 1'000, cell.processed.load(std::memory_order_relaxed),
                     cell.spawn_sequence, pid});
  }
  std::sort(found.begin(), found.end(), [policy](const Candidate& a, const Candidate& b) {
    switch (policy) {
      case EvictionPolicy::lfu:
        return std::tie(a.processed, a.activity, a.sequence) <
               std::tie(b.processed, b.activity, b.sequence);
      case EvictionPolicy::mru:
        return std::tie(b.activity, b.processed, a.sequence) <
               std::tie(a.activity, a.processed, b.sequence);
      default:
        return std::tie(a.activity, a.processed, a.sequence) <
               std::tie(b.activity, b.processed, b.sequence);
    }
  });
  std::vector<Pid> pids;
  pids.reserve(found.size());
  for (const Candidate& candidate : found) pids.push_back(candidate.pid);
  return pids;
}

void Evictor::evict(EvictionPolicy policy, std::size_t count) {
  std::vector<Pid> pids = candidates(policy);
  pids.resize(std::min(count, pids.size()));
  for (const Pid& pid : pids) request_stop(pid, StopMode::stop, nullptr);
}

}  // namespace goakt::internal
