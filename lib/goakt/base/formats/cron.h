#pragma once

#include "goakt/base/formats/zone.h"
#include "goakt/base/result.h"

#include <bitset>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// A cron expression in the dialect of go-quartz, GoAkt's scheduler:
//
//   second minute hour day-of-month month day-of-week [year]
//
// or one of @yearly, @annually, @monthly, @weekly, @daily, @midnight and @hourly. Each field is `*`
// (for days also `?`), or a list of numbers, ranges `a-b`, and steps `a/n`, `a-b/n` and `*/n`.
// Months and weekdays may be English names of three letters; weekday 1 is Sunday. Further forms:
//
//   day-of-month  L     the last day of the month        L-n  n days before the last day
//                 nW    the working day nearest to day n  LW   the last working day
//   day-of-week   dL    the last weekday d of the month; L alone means 7L
//                 d#n   the n-th weekday d of the month
//
// Only one of the two day fields may be set. An expression with five fields is read as in a Unix
// crontab: it has no field for the second, Monday is 1, Sunday is 0 or 7, and the forms dL and d#n
// are not available. Immutable value.
class GOAKT_API CronExpression {
 public:
  // Parses an expression. Error: invalid_cron, with GoAkt's text.
  [[nodiscard]] static Result<CronExpression> parse(std::string_view text);

  // Returns the first time after `moment` at which the schedule fires, or nothing if there is none
  // until the year 3940.
  //
  // Changes to and from daylight saving time: schedules that fire every hour are not affected.
  // Others fire once for each matching local time: immediately after the change if that time is
  // skipped, and only the first time if it occurs twice.
  std::optional<std::chrono::sys_seconds> next_after(std::chrono::sys_seconds moment,
                                                     Zone zone) const;

  // The expression without redundant spaces. Five fields are translated to the six of GoAkt.
  const std::string& text() const noexcept { return text_; }

 private:
  friend class CronParser;

  static constexpr int kFirstYear = 1970;
  static constexpr int kLastYear = 3940;

  enum class DayRule : std::uint8_t {
    days_of_month,        // The days in `days_`.
    last_day,             // `n_` days before the last day.
    nearest_working_day,  // The working day nearest to day `n_`.
    last_working_day,
    weekdays,      // All weekdays in `weekdays_`.
    last_weekday,  // The last of the weekdays in `weekdays_`.
    nth_weekday,   // The `n_`-th of the weekdays in `weekdays_`.
  };

  CronExpression() = default;

  std::uint32_t days_of(std::chrono::year_month month) const;
  std::optional<std::chrono::local_days> day_from(std::chrono::local_days day) const;
  std::optional<std::chrono::seconds> time_from(std::chrono::seconds time_of_day) const;
  std::optional<std::chrono::local_seconds> next_local_time(std::chrono::local_seconds after) const;
  std::optional<std::chrono::sys_seconds> next_in_zone(std::chrono::sys_seconds moment,
                                                       Zone zone) const;

  std::string text_;
  // Bit n is set if the value n matches.
  std::uint64_t seconds_ = 0;
  std::uint64_t minutes_ = 0;
  std::uint64_t hours_ = 0;
  std::uint64_t days_ = 0;
  std::uint64_t months_ = 0;
  std::uint64_t weekdays_ = 0;  // Bit 0 is Sunday.
  std::bitset<kLastYear - kFirstYear + 1> years_;
  DayRule day_rule_ = DayRule::days_of_month;
  int n_ = 0;
};

}  // namespace goakt
