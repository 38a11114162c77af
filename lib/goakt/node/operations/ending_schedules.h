#pragma once

#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/log.h"

#include <cstddef>

namespace goakt {
class ActorSystem;
}

// Reports the schedules of an actor system, which end with their node, unlike the StoredSchedules.
namespace goakt::operations {

// Returns their number. Unless that is 0, sets "schedules" and "schedulesTruncated" in the plan or
// the result of a drain.
// A plan leaves out those that would move with their actors.
GOAKT_INTERNAL_API std::size_t describe_ending_schedules(const ActorSystem& system, Json& document,
                                                         bool is_plan = false);
void log_ending_schedules(const ActorSystem& system, const Logger& log);

}  // namespace goakt::operations
