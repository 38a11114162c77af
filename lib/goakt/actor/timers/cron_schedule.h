#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/base/clock.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/result.h"

#include <chrono>

namespace goakt::internal {

// Computes when a cron schedule runs next, taking changes of the wall clock into account.
//
// If the clock jumps ahead, the schedule runs only once for all the times that were skipped. If the
// clock is set back, the schedule follows the new time. However, at least half of the usual
// interval between two runs must really have elapsed since the last run, so that a daily job does
// not run twice on one day. Not thread-safe.
class CronSchedule {
 public:
  // Error: trigger_expired if no time is left.
  [[nodiscard]] static Result<CronSchedule> start(CronExpression expression, Zone zone,
                                                  const Clock& clock);

  // Take the schedule to another node. A run that has become due meanwhile is not skipped.
  void pack(MovingTimer& timer) const;
  [[nodiscard]] static Result<CronSchedule> unpack(const MovingTimer& timer, const Clock& clock);

  // The time of the next run.
  std::chrono::sys_seconds due() const { return due_; }

  // The time between the next run and the one after it.
  Duration interval() const;

  const std::string& text() const { return expression_.text(); }

  Zone zone() const { return zone_; }

  // When to call is_due() next: at the time of the next run, or earlier, to notice that the clock
  // has been changed.
  TimePoint next_check(const Clock& clock) const;
  // Returns true if it is time to run. Then call advance().
  bool is_due(const Clock& clock);
  // Determines the next run. Returns false if there is none.
  bool advance(const Clock& clock);
  // Continues after a pause, without the times in it. Returns false if no time is left.
  bool resume(const Clock& clock);

 private:
  CronSchedule(CronExpression expression, Zone zone)
      : expression_(std::move(expression)), zone_(zone) {}

  bool continue_after(std::chrono::sys_seconds moment);

  CronExpression expression_;
  Zone zone_;
  std::chrono::sys_seconds due_{};
  Duration offset_{};  // of the wall clock from the monotonic one, at the last check
  bool has_jumped_ahead_ = false;
  TimePoint not_before_{};  // for the next run after the clock has been set back
};

}  // namespace goakt::internal
