#include "goakt/base/formats/timestamp.h"

#include "goakt/base/text.h"

#include <algorithm>
#include <cctz/time_zone.h>

namespace goakt {

std::string format_timestamp(WallTime time, Fraction fraction) {
  const char* const format = fraction == Fraction::milliseconds   ? "%E4Y-%m-%dT%H:%M:%E3SZ"
                             : fraction == Fraction::microseconds ? "%E4Y-%m-%dT%H:%M:%E6SZ"
                                                                  : "%E4Y-%m-%dT%H:%M:%E*SZ";
  return cctz::format(format, time, cctz::utc_time_zone());
}

std::optional<WideTime> parse_wide_timestamp(std::string_view text) {
  constexpr std::size_t kDateSize = 10;
  std::string usual = upper_case(text);
  // RFC 3339 allows a space instead of the T, and both date(1) and PostgreSQL print one.
  if (usual.size() > kDateSize && usual[kDateSize] == ' ') usual[kDateSize] = 'T';
  // cctz would accept a negative year and surrounding spaces, and stop at a zero byte.
  if (usual.starts_with('-') || std::ranges::any_of(usual, [](char c) { return c <= ' '; }))
    return std::nullopt;
  cctz::time_point<cctz::seconds> whole;
  cctz::detail::femtoseconds rest{};
  // cctz::parse() adds these two parts, which overflows outside of the range of WallTime.
  if (!cctz::detail::parse("%E4Y-%m-%dT%H:%M:%E*S%Ez", usual, cctz::utc_time_zone(), &whole, &rest))
    return std::nullopt;
  return WideTime{whole, std::chrono::duration_cast<Duration>(rest)};
}

std::optional<WallTime> parse_timestamp(std::string_view text) {
  const std::optional<WideTime> time = parse_wide_timestamp(text);
  const std::string_view year = text.substr(0, 4);
  if (!time || year < "1678" || year > "2261") return std::nullopt;
  return time->whole + time->rest;
}

}  // namespace goakt
