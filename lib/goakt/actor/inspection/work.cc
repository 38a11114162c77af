#include "goakt/actor/inspection/work.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/grain_id.h"

#include <string>

namespace goakt {

NodeWork measure_work(const ActorSystem& system) {
  return internal::System::of(system).watchdog.work();
}

WorkReport report_work(const ActorSystem& system, std::size_t count) {
  internal::System& runtime = internal::System::of(system);
  WorkReport report{runtime.watchdog.work(), runtime.dispatcher.normal().size()};
  for (const internal::WorkMeter::Share& share : runtime.watchdog.busiest()) {
    if (report.busiest.size() == count) break;
    const internal::Cell& cell = *share.actor.cell;
    runtime.cells.unless_reused(cell, share.actor.generation, [&] {
      if (!cell.accepts(share.actor.generation) || cell.has(internal::kMoved)) return;
      const bool is_grain = cell.has(internal::kGrain);
      report.busiest.push_back(
          {is_grain ? internal::grain_id_of(cell).text() : std::string(cell.name()),
           cell.kind->name, is_grain, share.workers});
    });
  }
  return report;
}

}  // namespace goakt
