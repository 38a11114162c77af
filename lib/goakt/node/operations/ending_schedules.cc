#include "goakt/node/operations/ending_schedules.h"

#include "goakt/actor/system.h"
#include "goakt/actor/timers/scheduled_send.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace goakt::operations {

std::size_t describe_ending_schedules(const ActorSystem& system, Json& document, bool is_plan) {
  constexpr std::size_t kSchedulesListed = 1'000;
  std::vector<ScheduleInfo> schedules = system.list_schedules();
  if (is_plan)
    std::erase_if(schedules, [moving = movable_schedules(system)](const ScheduleInfo& schedule) {
      return moving.contains(schedule.reference);
    });
  if (schedules.empty()) return 0;
  const std::size_t listed = std::min(schedules.size(), kSchedulesListed);
  Json items = Json::array();
  for (std::size_t i = 0; i < listed; ++i)
    items.push_back(Json{{"ref", schedules[i].reference},
                         {"target", schedules[i].target},
                         {"reason", "it exists only on this node"}});
  document.set("schedules", std::move(items)).set("schedulesTruncated", schedules.size() - listed);
  return schedules.size();
}

// An application usually creates its schedules again when it starts, so they are no warning.
void log_ending_schedules(const ActorSystem& system, const Logger& log) {
  constexpr std::size_t kSchedulesLogged = 100;
  const std::vector<ScheduleInfo> schedules = system.list_schedules();
  const std::size_t logged = std::min(schedules.size(), kSchedulesLogged);
  for (std::size_t i = 0; i < logged; ++i)
    log.info("a schedule ends with this node",
             {{"schedule", schedules[i].reference}, {"target", schedules[i].target}});
  if (schedules.size() > logged)
    log.info("further schedules end with this node", {{"count", schedules.size() - logged}});
}

}  // namespace goakt::operations
