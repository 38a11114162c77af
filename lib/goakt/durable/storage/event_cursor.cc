#include "goakt/durable/storage/event_cursor.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdio>

namespace goakt::storage {

namespace {

constexpr std::size_t kTagDigits = 8;

template <class Number>
bool parse_whole(std::string_view digits, Number& number, int base) {
  const char* const end = digits.data() + digits.size();
  const auto parsed = std::from_chars(digits.data(), end, number, base);
  return parsed.ec == std::errc() && parsed.ptr == end;
}

}  // namespace

Result<EventCursor> EventCursor::parse(std::string_view text) {
  const std::size_t dash = std::min(text.find('-'), text.size());
  EventCursor cursor;
  if (parse_whole(text.substr(0, dash), cursor.position, 10) &&
      (dash == text.size() || (text.size() == dash + 1 + kTagDigits &&
                               parse_whole(text.substr(dash + 1), cursor.tag.emplace(), 16))))
    return cursor;
  return fail(ErrorCode::invalid_argument,
              "the cursor is malformed: it must be that of an event, such as 41-9f3a07c2, or a "
              "position, such as 0");
}

std::string EventCursor::text() const {
  char suffix[kTagDigits + 2] = "";
  if (tag) std::snprintf(suffix, sizeof suffix, "-%08x", *tag);
  return std::to_string(position) + suffix;
}

}  // namespace goakt::storage
