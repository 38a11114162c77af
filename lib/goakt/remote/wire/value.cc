#include "goakt/remote/wire/value.h"

#include "goakt/base/formats/timestamp.h"
#include "goakt/base/text.h"

#include <algorithm>

namespace goakt::wire {

namespace {

constexpr std::string_view kZeroTime = "0001-01-01T00:00:00Z";

}  // namespace

const Value* Map::find(std::string_view key) const {
  const auto is_it = [key](const auto& entry) { return equal_ignoring_case(entry.key, key); };
  if (last_wins) {
    const auto found = std::find_if(entries.rbegin(), entries.rend(), is_it);
    return found == entries.rend() ? nullptr : &found->value;
  }
  const auto found = std::find_if(entries.begin(), entries.end(), is_it);
  return found == entries.end() ? nullptr : &found->value;
}

std::string time_text(Time time) {
  return time == Time{} ? std::string(kZeroTime) : format_timestamp(time, Fraction::exact);
}

Result<Time> parse_time(std::string_view text) {
  if (text == kZeroTime) return Time{};
  if (const auto time = parse_timestamp(text)) return *time;
  return fail(ErrorCode::invalid_message,
              "invalid message: a time is out of range or not in RFC 3339 format");
}

}  // namespace goakt::wire
