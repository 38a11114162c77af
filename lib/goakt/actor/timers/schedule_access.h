#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/actor/scheduler.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

class ActorSystem;

namespace internal {
class Scheduler;
}

// What decides whether a schedule can continue on another node.
struct ScheduleOrigin {
  std::string reference;
  std::string target;  // as in ScheduleInfo
  bool is_by_operator = false;
  bool is_portable = false;  // the target is a name or a grain, and not a handle
};

// All that another node needs to continue an operator's schedule. Plain value.
struct ScheduleSnapshot {
  // For cron, `due_in` is ignored.
  ScheduleInfo info = {};
  // These three are for cron.
  std::chrono::sys_seconds due = {};
  Zone zone = Zone::utc;
  bool is_shared = false;
  // The message.
  std::string type = {};
  std::string bytes = {};
  MessageContext::Values metadata = {};
};

// What the admin API and drains need of the schedules of this node. Thread-safe, and no function
// blocks.
class GOAKT_INTERNAL_API ScheduleAccess {
 public:
  explicit ScheduleAccess(const ActorSystem& system);

  // Records that an operator has created the schedule. Does nothing if it has ended.
  void set_by_operator(std::string_view reference) const;
  // Returns the schedules, ordered by reference.
  std::vector<ScheduleOrigin> origins() const;

  // Ends a schedule that is portable. The snapshot begins with the first run that this node
  // has not made. Errors: schedule_reference_not_found; invalid_message if the message cannot be
  // encoded, and the schedule continues.
  [[nodiscard]] Result<ScheduleSnapshot> take(std::string_view reference) const;
  // Continues a schedule, and makes up for runs that are overdue. A shared one only needs to exist,
  // so this node may already have it. Errors: schedule_already_exists, scheduler_not_started, and
  // those of an invalid snapshot.
  [[nodiscard]] Status adopt(const ScheduleSnapshot& snapshot) const;

 private:
  internal::Scheduler& scheduler_;
};

}  // namespace goakt
