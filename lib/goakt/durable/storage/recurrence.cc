#include "goakt/durable/storage/recurrence.h"

#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/stored_cron.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <limits>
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

std::optional<std::int64_t> count_in(std::string_view word, std::int64_t most) {
  std::int64_t count = 0;
  const char* const end = word.data() + word.size();
  const auto parsed = std::from_chars(word.data(), end, count);
  if (parsed.ec != std::errc() || parsed.ptr != end || count <= 0 || count > most)
    return std::nullopt;
  return count;
}

bool is_built_in_zone(std::string_view name) {
  return name == Zone::utc.name() || name == Zone::local.name();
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
  std::optional<Recurrence> first =
      Recurrence{Time(), {}, parsed.text(), std::string(zone.name())}.next(now);
  if (!first) return fail(ErrorCode::trigger_expired);
  return std::move(*first);
}

std::optional<Recurrence> Recurrence::next(WallTime now) const {
  const Time after = std::max(planned, std::chrono::floor<std::chrono::milliseconds>(now));
  Recurrence run = *this;
  if (cron.empty()) {
    run.planned += ((after - planned) / interval + 1) * interval;
  } else {
    const Result<CronExpression> times = parse_stored_cron(cron);
    const Result<Zone> named = Zone::named(zone);
    if (!times || !named) return std::nullopt;
    const auto time = times->next_after(std::chrono::floor<std::chrono::seconds>(after), *named);
    if (!time) return std::nullopt;
    run.planned = *time;
  }
  if (run.planned > kLastRun) return std::nullopt;
  return run;
}

Status Recurrence::check_zone() const {
  if (!cron.empty()) GOAKT_CHECK(Zone::named(zone));
  return {};
}

std::string Recurrence::text() const {
  const auto milliseconds = interval.count();
  std::string rule = !cron.empty() ? cron + " " + (zone == Zone::utc.name() ? "UTC" : zone)
                     : milliseconds % 1000 == 0
                         ? "every " + std::to_string(milliseconds / 1000) + "s"
                         : "every " + std::to_string(milliseconds) + "ms";
  if (skip_after > 0) rule += ", skipped after " + counted(skip_after, "attempt");
  return rule;
}

std::string Recurrence::encode() const {
  std::string text = std::to_string(planned.time_since_epoch().count());
  if (skip_after > 0) text.append(" skip ").append(std::to_string(skip_after));
  if (cron.empty()) return text.append(" every ").append(std::to_string(interval.count()));
  return text.append(is_built_in_zone(zone) ? " " : " cron ").append(zone).append(" ").append(cron);
}

std::optional<Recurrence> Recurrence::decode(std::string_view text) {
  const auto time = count_in(take_word(text), kLastRun.time_since_epoch().count());
  if (!time) return std::nullopt;
  Recurrence run{Time(std::chrono::milliseconds(*time))};
  std::string_view rule = take_word(text);
  if (rule == "skip") {
    const auto attempts = count_in(take_word(text), std::numeric_limits<int>::max());
    if (!attempts) return std::nullopt;
    run.skip_after = static_cast<int>(*attempts);
    rule = take_word(text);
  }
  if (rule == "every") {
    const auto length = count_in(text, kLongestInterval.count());
    if (!length) return std::nullopt;
    run.interval = std::chrono::milliseconds(*length);
    return run;
  }
  if (rule != "cron" && !is_built_in_zone(rule)) return std::nullopt;
  run.zone = rule == "cron" ? take_word(text) : rule;
  run.cron = text;
  if (run.cron.empty()) return std::nullopt;
  return run;
}

}  // namespace goakt::storage
