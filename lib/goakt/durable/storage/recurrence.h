#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/result.h"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::storage {

// One run of a recurring reminder: its planned time, and the schedule (an interval or a cron
// expression) from which the next run is computed. Each run is planned from the planned time of the
// previous run, not from its actual time, so the runs do not drift. All times are by the clock of
// the database. A Recurrence is stored with its reminder, encoded in DueMessage::schedule.
struct GOAKT_INTERNAL_API Recurrence {
  using Time = std::chrono::sys_time<std::chrono::milliseconds>;

  Time planned;
  std::chrono::milliseconds interval{0};  // zero for a cron expression
  std::string cron = {};
  std::string zone = {};  // Zone::name(), which this node may not know; empty for an interval
  int skip_after = 0;     // failed attempts after which a run is skipped; 0 for never

  // Return the first run after `now`. Errors: invalid_timer_interval; invalid_cron, and
  // trigger_expired if the expression has no further time.
  static Result<Recurrence> every(Duration interval, WallTime now);
  static Result<Recurrence> of_cron(std::string_view expression, Zone zone, WallTime now);

  // Returns the first run after both this one and `now`, if there is any. Runs that were missed are
  // skipped.
  std::optional<Recurrence> next(WallTime now) const;

  // Error: invalid_argument if this node lacks the time zone, so that next() would find no run.
  Status check_zone() const;

  // For example "every 90s" or "0 0 8 * * * Europe/Berlin, skipped after 3 attempts".
  std::string text() const;

  // Returns "PLANNED every INTERVAL", in milliseconds, or "PLANNED cron ZONE EXPRESSION". The zones
  // utc and local lack the word "cron", as in release 2.0. "skip ATTEMPTS" may follow PLANNED.
  std::string encode() const;
  // Returns nothing for any other text, such as the empty one of a reminder that fires once.
  static std::optional<Recurrence> decode(std::string_view text);
};

}  // namespace goakt::storage
