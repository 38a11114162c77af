#include "goakt/actor/grains/grain_eviction.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/passivator.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <vector>

namespace goakt::internal {

namespace {

constexpr std::size_t kEvictedFraction = 16;
constexpr auto kTrimInterval = std::chrono::milliseconds(20);
// Grains that wait for timers can exceed the limit for hours, and each round reads all of them.
constexpr auto kTrimIntervalForTimers = std::chrono::seconds(1);
// A grain that is in constant use would be activated again at once, which frees no memory.
constexpr auto kMinIdleForMemory = std::chrono::seconds(1);

// Counts the active grains of one or more kinds and collects the idle ones, so that the least
// recently used grains can be deactivated.
class GrainCensus {
 public:
  // Grains that have been idle for less than `min_idle` are counted, but not deactivated.
  void add(const GrainKind& kind, std::chrono::milliseconds min_idle) {
    Cell& parent = *PidAccess::cell(kind.parent);
    const std::int64_t now = parent.system->now_ms();
    idle_.reserve(idle_.size() + kind.active);
    SpinLockGuard lock(parent.system->children_lock(parent));
    for (Cell* cell = parent.first_child; cell != nullptr; cell = cell->next_sibling) {
      if (cell->has(kStopping | kPassivating)) {
        ++leaving;
        continue;
      }
      ++staying;
      if (has_one_shot_timer(*cell)) {
        ++with_timer;
        continue;
      }
      const auto activity = cell->last_activity_ms.load(std::memory_order_relaxed) - now;
      if (cell->inbox.seems_idle() && cell->depth() == 0 &&
          !cell->has(kStarting | kRestarting | kPassivationPaused) &&
          std::min<std::int64_t>(activity, 0) <= -min_idle.count())
        idle_.push_back({activity, cell->spawn_sequence, pid_of(*cell)});
    }
  }

  bool has_idle() const { return !idle_.empty(); }

  void deactivate_least_recent(std::size_t count) {
    const auto end = idle_.begin() + static_cast<std::ptrdiff_t>(std::min(count, idle_.size()));
    std::ranges::nth_element(idle_, end, {},
                             [](const Candidate& c) { return std::tuple(c.activity, c.sequence); });
    idle_.erase(end, idle_.end());
    for (const Candidate& oldest : idle_)
      post(oldest.grain, [](Cell& cell) {
        if (!has_open_work(cell)) return deactivate_in_turn(cell, cell.system->options.ask_timeout);
        // It only looked idle. The next round chooses another one.
        cell.last_activity_ms.store(cell.system->now_ms(), std::memory_order_relaxed);
      });
  }

  std::size_t staying = 0;
  std::size_t with_timer = 0;  // those of them that a one-shot timer keeps active
  std::size_t leaving = 0;     // those whose deactivation has begun

 private:
  struct Candidate {
    std::int64_t activity;  // relative to now
    std::uint64_t sequence;
    Pid grain;
  };

  std::vector<Candidate> idle_;
};

// Returns the time until the next round.
Duration trim_kind(const GrainKind& kind) {
  GrainCensus census;
  census.add(kind, {});
  const std::size_t limit = kind.factory.options.max_active;
  if (!at_limit(Limit::active_grains, census.staying > limit)) return kTrimInterval;
  if (census.with_timer > limit && !census.has_idle()) return kTrimIntervalForTimers;
  const std::size_t count = census.staying - limit + limit / kEvictedFraction;
  census.deactivate_least_recent(count);
  return kTrimInterval;
}

}  // namespace

void keep_within_limit(const GrainKind& kind) {
  if (kind.active <= kind.factory.options.max_active || kind.is_trimming.exchange(true)) return;
  post(kind.parent, [&kind](Cell& parent) {
    parent.system->timers.after(trim_kind(kind), [&kind] {
      kind.is_trimming = false;
      keep_within_limit(kind);
    });
  });
}

void Grains::evict_idle() {
  GrainCensus census;
  for (const GrainKind* kind = kinds(); kind != nullptr; kind = kind->next.get())
    if (kind->factory.options.deactivate_after.count() != 0) census.add(*kind, kMinIdleForMemory);
  if (!at_limit(Limit::grain_memory, census.has_idle())) return;
  // The memory of those that are leaving is about to be freed. They may also be stuck, so each
  // round takes at least one more.
  const std::size_t share = census.staying / kEvictedFraction;
  const std::size_t count = share > census.leaving ? share - census.leaving : 1;
  census.deactivate_least_recent(count);
}

}  // namespace goakt::internal
