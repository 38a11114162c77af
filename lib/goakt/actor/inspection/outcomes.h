#pragma once

#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"

#include <string>
#include <vector>

// These functions need no worker, and are thread-safe.
namespace goakt {

class ActorSystem;

// Returns the outcomes of the application's kinds on this node. Visits every actor.
GOAKT_INTERNAL_API Outcomes count_outcomes(const ActorSystem& system);

// As count_outcomes(), but visits no actor. Only what describes failures is valid.
GOAKT_INTERNAL_API Outcomes count_failures(const ActorSystem& system);

// An actor that its supervisor has restarted kRestarts times without a successful message in
// between or since.
struct RestartLoop {
  static constexpr unsigned kRestarts = 5;

  std::string actor;  // as Ref::to_string() writes it
  std::string error;
};

// Returns those whose last restart is within KindOutcomes::kRecent.
GOAKT_INTERNAL_API std::vector<RestartLoop> restart_loops(const ActorSystem& system);

}  // namespace goakt
