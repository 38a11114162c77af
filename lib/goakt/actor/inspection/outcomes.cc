#include "goakt/actor/inspection/outcomes.h"

#include "goakt/actor/grains/grain_kind.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace goakt {

namespace internal {

namespace {

// KindInfo::grain must not be read here, because a registration may be setting it.
KindType type_of_outcomes(const System& system, const KindInfo& kind) {
  const GrainKind* grain = grains_of(system).kinds();
  while (grain != nullptr && grain->info != &kind) grain = grain->next.get();
  if (grain == nullptr) return KindType::actor;
  const std::optional<DurableKind>& durable = grain->durable;
  return durable && durable->followed_types != nullptr ? KindType::projection : KindType::grain;
}

// Returns how many of the messages in Cell::processed may still be in their handlers.
std::uint64_t open_handlers_of(const Cell& cell) {
  if (cell.has(kStarting | kStopping | kSuspended | kRestarting | kAwaitsRestart | kMoved))
    return 0;
  const CellExtension* const x = extension_or_null(cell);
  const std::uint64_t waiting = x != nullptr ? x->open_handlers.load(std::memory_order_relaxed) : 0;
  return std::max<std::uint64_t>(waiting, cell.inbox.seems_idle() ? 0 : 1);
}

// Collects the outcomes of one system. Several classes may have one name.
class OutcomeCensus {
 public:
  explicit OutcomeCensus(System& system) : system_(system), now_(system.clock.now()) {
    for (const KindInfo* const kind : system.kinds_of_application()) {
      const KindType type = type_of_outcomes(system, *kind);
      Row& row = rows_[{kind->name, type}];
      by_class_.emplace(kind, &row);
      row.outcomes.kind = kind->name;
      row.outcomes.type = type;
      row.handled += static_cast<std::int64_t>(kind->processed.load(std::memory_order_relaxed)) +
                     kind->handled_offset.load(std::memory_order_relaxed);
      kind->failure_log.add_to(row.outcomes, now_);
    }
  }

  void visit_actors() {
    const System::BusyActors earlier = system_.busy_actors.get();
    System::BusyActors busy;
    // A cell leaves the table, under its lock, before its actor is destroyed.
    system_.names.scan(0, SIZE_MAX, [&](Cell& cell) {
      const auto row = by_class_.find(cell.kind);
      if (row != by_class_.end() && !cell.has(kSystemActor | kInternal))
        visit(cell, *row->second, earlier, busy);
      return true;
    });
    system_.busy_actors.set(std::move(busy));
  }

  Outcomes finish() && {
    Outcomes all;
    for (auto& [key, row] : rows_) {
      OutcomeCounts& counts = row.outcomes.counts;
      counts.handled = static_cast<std::uint64_t>(
          std::max(row.handled, static_cast<std::int64_t>(counts.failed_messages)));
      all.push_back(std::move(row.outcomes));
    }
    system_.hooks.activities->add_outcomes(all);
    std::erase_if(all, [](const KindOutcomes& kind) {
      return kind.counts.attempts() == 0 && kind.actors == 0 && kind.waiting == 0;
    });
    std::ranges::sort(all, {},
                      [](const KindOutcomes& one) { return std::tie(one.kind, one.type); });
    return all;
  }

 private:
  // Further ones are remembered when these have proved to hang, or have made progress.
  static constexpr std::size_t kMaxBusy = 4'096;
  // An actor that its supervisor stops is suspended for a moment, too.
  static constexpr std::int64_t kLeastSuspensionMs = 1'000;

  struct Row {
    KindOutcomes outcomes;
    std::int64_t handled = 0;
  };

  void visit(Cell& cell, Row& row, const System::BusyActors& earlier, System::BusyActors& busy) {
    const std::uint64_t processed = cell.processed.load(std::memory_order_relaxed);
    const std::uint64_t open = std::min(open_handlers_of(cell), processed);
    row.handled += static_cast<std::int64_t>(processed - open);
    if (cell.has(kMoved)) return;
    KindOutcomes& outcomes = row.outcomes;
    ++outcomes.actors;
    outcomes.waiting += static_cast<std::uint64_t>(cell.depth());
    if (cell.has(kSuspended) && !cell.has(kGrain | kSingleton | kStopping) &&
        cell.inbox.seems_idle() &&
        now_ms_ - cell.last_activity_ms.load(std::memory_order_relaxed) >= kLeastSuspensionMs)
      ++outcomes.suspended;
    if (open == 0) return;

    // A handler reads no clock, so only two visits can tell how long it takes.
    const auto seen = earlier.find(pid_of(cell));
    if (seen != earlier.end() && seen->second.processed == processed) {
      busy.insert(*seen);
      if (now_ - seen->second.since >= KindOutcomes::kHangingAfter) outcomes.hanging += open;
    } else if (newly_busy_ < kMaxBusy) {
      ++newly_busy_;
      busy.emplace(pid_of(cell), System::Busy{processed, now_});
    }
  }

  System& system_;
  const TimePoint now_;
  const std::int64_t now_ms_ = system_.now_ms();
  std::map<std::pair<std::string, KindType>, Row> rows_;
  std::unordered_map<const KindInfo*, Row*> by_class_;
  std::size_t newly_busy_ = 0;
};

}  // namespace

}  // namespace internal

Outcomes count_outcomes(const ActorSystem& system) {
  internal::OutcomeCensus census(internal::System::of(system));
  census.visit_actors();
  return std::move(census).finish();
}

Outcomes count_failures(const ActorSystem& system) {
  return internal::OutcomeCensus(internal::System::of(system)).finish();
}

std::vector<RestartLoop> restart_loops(const ActorSystem& system) {
  internal::System& runtime = internal::System::of(system);
  std::vector<RestartLoop> loops;
  for (const internal::KindInfo* const kind : runtime.kinds_of_application())
    for (internal::FailureLog::Streak& streak : kind->failure_log.streaks(runtime.clock.now())) {
      if (streak.restarts < RestartLoop::kRestarts) continue;
      const internal::Cell& cell = *internal::PidAccess::cell(streak.actor);
      // One further message may be about to fail.
      const bool has_recovered =
          streak.actor.processed_count() > streak.processed + (cell.inbox.seems_idle() ? 0 : 1);
      const bool runs = cell.has(internal::kRunning) && !cell.has(internal::kSuspended) &&
                        cell.is(internal::PidAccess::generation(streak.actor));
      if (has_recovered || !runs) continue;
      if (const std::string path = streak.actor.path(); !path.empty())
        loops.push_back({text_form(path), std::move(streak.error)});
    }
  return loops;
}

}  // namespace goakt
