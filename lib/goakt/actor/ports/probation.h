#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/export.h"

#include <cstdint>

// A node is on probation while it is unknown whether its version of the application works. The
// actors that move to it then keep the snapshots with which they have arrived. One that fails takes
// that snapshot along if it moves before it has recovered, or after the version has been rejected.
// Its supervisor does not stop it before the probation ends. The functions are thread-safe.
namespace goakt {

class ActorSystem;

// 0 stands for no probation. Any other number than the current one ends the current probation.
GOAKT_INTERNAL_API void set_probation(ActorSystem& system, std::uint64_t number, bool is_rejected);
GOAKT_INTERNAL_API std::uint64_t probation_of(ActorSystem& system);

// Returns true if the supervision of an actor in the tree of `top` waits for the verdict.
bool awaits_verdict(ActorSystem& system, const Pid& top);

// Returns false for a part of a reliable flow, which must not go back to an earlier state. Call it
// while the actor starts.
bool may_return_to_snapshot(const Pid& actor);

}  // namespace goakt
