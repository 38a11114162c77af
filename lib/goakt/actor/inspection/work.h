#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/work_report.h"

#include <cstddef>

// The work of the default dispatcher. The watchdog samples it while workers run actors, so the
// measurement adds nothing to the message path and never wakes an idle node. Thread-safe.

namespace goakt {

class ActorSystem;

GOAKT_INTERNAL_API NodeWork measure_work(const ActorSystem& system);

// The same with the `count` busiest actors and grains.
GOAKT_INTERNAL_API WorkReport report_work(const ActorSystem& system,
                                          std::size_t count = WorkReport::kMaxBusiest);

}  // namespace goakt
