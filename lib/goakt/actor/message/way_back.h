#pragma once

#include "goakt/actor/message/loss.h"

#include <string_view>

namespace goakt {

// The reason of the loss of an actor that has failed on probation (actor/ports/probation.h), and
// gives up what it has changed since its arrival.
inline constexpr std::string_view kWayBackReason =
    "it goes back to the snapshot that it had before the update";

// Such a loss needs no consent, because the actor would lose more by staying.
inline bool is_way_back(const Loss& loss) {
  return loss.reason == kWayBackReason;
}

}  // namespace goakt
