#include "goakt/actor/timers/cron_schedule.h"

#include <algorithm>
#include <utility>

namespace goakt::internal {

namespace {

// Runs that a delay of the system has held up are made up for, but not those older than this. Same
// as GoAkt's outdated threshold of go-quartz.
constexpr Duration kMakeUpFor = std::chrono::hours(24);

constexpr Duration kCheckInterval = std::chrono::minutes(1);

// Smaller changes of the wall clock are not noticed.
constexpr Duration kStep = std::chrono::seconds(1);

std::chrono::sys_seconds whole_seconds(WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(time);
}

Duration offset_of(const Clock& clock) {
  return clock.wall().time_since_epoch() - clock.now().time_since_epoch();
}

}  // namespace

Result<CronSchedule> CronSchedule::start(CronExpression expression, Zone zone, const Clock& clock) {
  CronSchedule schedule(std::move(expression), zone);
  if (!schedule.resume(clock)) return fail(ErrorCode::trigger_expired);
  return schedule;
}

void CronSchedule::pack(MovingTimer& timer) const {
  timer.cron = text();
  timer.zone = zone_.name();
  timer.cron_due = due_.time_since_epoch().count();
}

Result<CronSchedule> CronSchedule::unpack(const MovingTimer& timer, const Clock& clock) {
  GOAKT_TRY(CronExpression expression, CronExpression::parse(timer.cron));
  GOAKT_TRY(const Zone zone, Zone::named(timer.zone));
  CronSchedule schedule(std::move(expression), zone);
  schedule.offset_ = offset_of(clock);
  schedule.due_ = std::chrono::sys_seconds(std::chrono::seconds(timer.cron_due));
  return schedule;
}

bool CronSchedule::resume(const Clock& clock) {
  offset_ = offset_of(clock);
  return continue_after(whole_seconds(clock.wall()));
}

bool CronSchedule::continue_after(std::chrono::sys_seconds moment) {
  const auto next = expression_.next_after(moment, zone_);
  if (next) due_ = *next;
  return next.has_value();
}

Duration CronSchedule::interval() const {
  return expression_.next_after(due_, zone_).value_or(due_) - due_;
}

TimePoint CronSchedule::next_check(const Clock& clock) const {
  return clock.now() + std::clamp<Duration>(due_ - clock.wall(), Duration::zero(), kCheckInterval);
}

bool CronSchedule::is_due(const Clock& clock) {
  const Duration offset = offset_of(clock);
  const Duration step = offset - std::exchange(offset_, offset);
  has_jumped_ahead_ = step > kStep;
  if (step < -kStep) {
    const Duration wait = std::max(not_before_ - clock.now(), Duration::zero());
    // The current second counts.
    continue_after(whole_seconds(clock.wall() + wait) - std::chrono::seconds(1));
  }
  return clock.wall() >= due_;
}

bool CronSchedule::advance(const Clock& clock) {
  const auto following = expression_.next_after(due_, zone_);
  if (!following) return false;
  not_before_ = clock.now() + (*following - due_) / 2;
  const WallTime now = clock.wall();
  return continue_after(has_jumped_ahead_ ? whole_seconds(now)
                                          : std::max(due_, whole_seconds(now - kMakeUpFor)));
}

}  // namespace goakt::internal
