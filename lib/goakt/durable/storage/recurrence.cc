#include "goakt/durable/storage/recurrence.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace goakt::storage {

namespace {

// Later times would not fit into a WallTime.
constexpr Recurrence::Time kLastRun = std::chrono::sys_days(std::chrono::year(2250) / 1 / 1);
constexpr std::chrono::milliseconds kLongestInterval = std::chrono::years(100);

// Removes the first word from the text, and returns it.
std::string_view take_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(word.size() + 1, text.size()));
  return word;
}

std::optional<std::chrono::milliseconds> milliseconds_in(std::string_view word,
                                                         std::chrono::milliseconds most) {
  std::int64_t count = 0;
  const char* const end = word.data() + word.size();
  const auto parsed = std::from_chars(word.data(), end, count);
  if (parsed.ec != std::errc() || parsed.ptr != end || count <= 0 || count > most.count())
    return std::nullopt;
  return std::chrono::milliseconds(count);
}

}  // namespace

Result<Recurrence> Recurrence::every(Duration interval, WallTime now) {
  if (interval <= Duration::zero()) return fail(ErrorCode::invalid_timer_interval);
  const auto rounded =
      std::chrono::ceil<std::chrono::milliseconds>(std::min<Duration>(interval, kLongestInterval));
  return Recurrence{std::chrono::floor<std::chrono::milliseconds>(now) + rounded, rounded};
}

Result<Recurrence> Recurrence::of_cron(std::string_view expression, Zone zone, WallTime now) {
  // Each load of the actor reads it.
  if (constexpr std::size_t kMaxLength = 1'024; expression.size() > kMaxLength)
    return fail(ErrorCode::invalid_cron,
                "the cron expression has " + std::to_string(expression.size()) +
                    " characters, and the limit is " + std::to_string(kMaxLength));
  GOAKT_TRY(const CronExpression parsed, CronExpression::parse(expression));
  std::optional<Recurrence> first = Recurrence{Time(), {}, parsed.text(), zone}.next(now);
  if (!first) return fail(ErrorCode::trigger_expired);
  return std::move(*first);
}

std::optional<Recurrence> Recurrence::next(WallTime now) const {
  const Time after = std::max(planned, std::chrono::floor<std::chrono::milliseconds>(now));
  Recurrence run = *this;
  if (cron.empty()) {
    run.planned += ((after - planned) / interval + 1) * interval;
  } else {
    const Result<CronExpression> times = CronExpression::parse(cron);
    if (!times) return std::nullopt;
    const auto time = times->next_after(std::chrono::floor<std::chrono::seconds>(after), zone);
    if (!time) return std::nullopt;
    run.planned = *time;
  }
  if (run.planned > kLastRun) return std::nullopt;
  return run;
}

std::string Recurrence::encode() const {
  std::string text = std::to_string(planned.time_since_epoch().count());
  if (cron.empty()) return text.append(" every ").append(std::to_string(interval.count()));
  return text.append(zone == Zone::utc ? " utc " : " local ").append(cron);
}

std::optional<Recurrence> Recurrence::decode(std::string_view text) {
  const auto time = milliseconds_in(take_word(text), kLastRun.time_since_epoch());
  const std::string_view rule = take_word(text);
  if (!time || text.empty()) return std::nullopt;
  if (rule == "utc" || rule == "local")
    return Recurrence{Time(*time), {}, std::string(text), rule == "utc" ? Zone::utc : Zone::local};
  const auto length = milliseconds_in(text, kLongestInterval);
  if (rule != "every" || !length) return std::nullopt;
  return Recurrence{Time(*time), *length};
}

}  // namespace goakt::storage
