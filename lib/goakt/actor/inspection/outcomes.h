#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"

namespace goakt {

class ActorSystem;

// Returns the outcomes of the application's kinds on this node. Visits every actor, but needs no
// worker. Thread-safe.
GOAKT_INTERNAL_API Outcomes count_outcomes(const ActorSystem& system);

}  // namespace goakt
