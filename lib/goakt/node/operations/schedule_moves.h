#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/log.h"
#include "goakt/base/problem/problem.h"
#include "goakt/cluster/placement/move_plan.h"
#include "goakt/node/operations/dependencies.h"

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

// Hands the schedules that operators have created over to other members
// (docs/design/056-schedules-in-drains.md).
namespace goakt::operations {

// What becomes of one schedule of this node.
struct ScheduleMove {
  std::string reference;
  std::string target;
  bool is_by_operator = false;
  // Either the name of the member that continues the schedule, or the reason why none does.
  std::string to = {};
  std::string reason = {};
  // Set if it should have moved.
  std::optional<Problem> failure = {};
};

// The members that may take schedules, and the actors whose schedules may have to stay.
struct ScheduleScope {
  // The ids of the members. Empty: all.
  std::vector<std::string> to = {};
  // Returns the top-level actors of this node, ordered by name.
  std::function<std::vector<cluster::PlacedActor>()> local_actors;
};

// Returns what move_schedules() would do if no member refused. Takes two seconds at most.
coro::Task<Result<std::vector<ScheduleMove>>> plan_schedule_moves(const Dependencies& deps,
                                                                  const ScheduleScope& scope);
// The same for a node without an actor registry, all of whose schedules stay.
std::vector<ScheduleMove> staying_schedules(const ActorSystem& system);

// Moves the schedules one by one. Each ends here before it is sent, so no run happens twice. One
// that all members refuse continues here.
coro::Task<std::vector<ScheduleMove>> move_schedules(const Dependencies& deps,
                                                     const ScheduleScope& scope,
                                                     std::stop_token stop);

// Sets "schedules" and "schedulesTruncated" in a plan or a result, unless `moves` is empty.
GOAKT_INTERNAL_API void describe_schedule_moves(std::vector<ScheduleMove> moves, Json& document);
// Logs the schedules that have not moved, for a node that stops.
void log_ending_schedules(const std::vector<ScheduleMove>& moves, const Logger& log);

}  // namespace goakt::operations
