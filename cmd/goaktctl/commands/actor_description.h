#pragma once

#include "goakt/base/formats/json.h"

#include <span>
#include <string>
#include <string_view>

namespace goaktctl {

using goakt::Json;

// Describes an actor in several lines, for `get` in the default format.
std::string describe_actor(const Json& actor);

// The types of the events that change the state of an actor.
inline constexpr std::string_view kLifecycleEvents =
    "actor.started,actor.suspended,actor.reinstated,actor.stopped,actor.passivated";

// Says when and why an actor that does not run has stopped. `histories` are the lists of such
// events, one for each node. Returns an empty text if they do not show its end.
std::string describe_end(std::span<const goakt::Json> histories);

}  // namespace goaktctl
