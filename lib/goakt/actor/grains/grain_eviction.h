#pragma once

#include "goakt/actor/grains/grain_kind.h"

// Deactivates the idle grains that were used least recently, for two reasons: their kind has more
// than GrainOptions::max_active, or the Evictor has found that memory is short. Each round reads
// all grains concerned, and therefore takes a sixteenth of them.
namespace goakt::internal {

// Continues until the kind is within its limit. Thread-safe.
void keep_within_limit(const GrainKind& kind);

}  // namespace goakt::internal
