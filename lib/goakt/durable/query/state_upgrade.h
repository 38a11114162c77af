#pragma once

#include "goakt/actor/grains/grain_kind.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <string_view>

namespace goakt::internal {

class System;

// Converts a stored state of an older protobuf type to the type that its durable grain class now
// uses, without activating the grain.
struct StateUpgrade {
  // Calls Durable::upgrade on a new object that never starts, and returns the encoded result. That
  // is code of the application, so it must run on a worker, and a crash is blamed on the grain
  // `id`. Errors: those of upgrade(), quarantined, held_off.
  static Result<storage::Value> run(System& system, const GrainKind& kind, std::string_view id,
                                    const storage::Value& stored);
};

}  // namespace goakt::internal
