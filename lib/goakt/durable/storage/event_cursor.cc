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

// Release 2.0 wrote "41-9f3a07c2" or "41". Readers and projections have stored such cursors.
bool parse_decimal_cursor(std::string_view text, EventCursor& cursor) {
  const std::size_t dash = std::min(text.find('-'), text.size());
  return parse_whole(text.substr(0, dash), cursor.position, 10) &&
         (dash == text.size() || (text.size() == dash + 1 + kTagDigits &&
                                  parse_whole(text.substr(dash + 1), cursor.tag.emplace(), 16)));
}

bool parse_opaque_cursor(std::string_view text, EventCursor& cursor) {
  const bool has_tag = text.starts_with('e');
  const std::size_t prefix = has_tag ? 1 + kTagDigits : 1;
  if (text.size() <= prefix || !parse_whole(text.substr(prefix), cursor.position, 16) ||
      (has_tag && !parse_whole(text.substr(1, kTagDigits), cursor.tag.emplace(), 16)))
    return false;
  cursor.position ^= cursor.tag.value_or(0);
  return cursor.text() == text;
}

}  // namespace

Result<EventCursor> EventCursor::parse(std::string_view text) {
  if (EventCursor cursor; parse_opaque_cursor(text, cursor)) return cursor;
  if (EventCursor cursor; parse_decimal_cursor(text, cursor)) return cursor;
  return fail(
      ErrorCode::invalid_argument,
      "the cursor is malformed: it must be that of an event or a page, or 0 for the beginning");
}

// The tag scrambles the position, so that no application comes to depend on it.
std::string EventCursor::text() const {
  if (*this == EventCursor()) return "0";
  const auto place = static_cast<unsigned long long>(position);
  char digits[32];
  if (tag)
    std::snprintf(digits, sizeof digits, "e%08x%08llx", *tag, place ^ *tag);
  else
    std::snprintf(digits, sizeof digits, "p%08llx", place);
  return digits;
}

}  // namespace goakt::storage
