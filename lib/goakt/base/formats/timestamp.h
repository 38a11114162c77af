#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

// Times as text in the format of RFC 3339. Independent of the locale and the time zone.
namespace goakt {

// The digits after the decimal point: three, six, or as many as the time needs, up to nine.
enum class Fraction { milliseconds, microseconds, exact };

// Returns the time in UTC, for example "2026-01-02T03:04:05.000Z".
GOAKT_INTERNAL_API std::string format_timestamp(WallTime time,
                                                Fraction fraction = Fraction::milliseconds);

// Reads a time with any offset, such as "2026-01-02T05:04:05.25+02:00". Returns nothing if the text
// is invalid or outside of the years 1678 to 2261, which is the range of WallTime.
GOAKT_INTERNAL_API std::optional<WallTime> parse_timestamp(std::string_view text);

// A time in the years 0 to 9999.
struct WideTime {
  std::chrono::sys_seconds whole;
  Duration rest;
};

std::optional<WideTime> parse_wide_timestamp(std::string_view text);

}  // namespace goakt
