#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::storage {

// A cursor into the feed or into the history of one grain. It identifies the last event that a
// reader has passed, so that the reader can continue after that event. Applications see a cursor
// only as an opaque string (see text()). The default cursor is before the first event ever
// recorded. Value type.
struct GOAKT_INTERNAL_API EventCursor {
  // The position of that event in the feed or, in the history of one grain, its number.
  std::int64_t position = 0;
  // Identifies the event, so that a reader detects when a restore of the database has given its
  // position to another event. A cursor without a tag cannot detect that.
  std::optional<std::uint32_t> tag = {};

  // The inverse of text(). Error: invalid_argument.
  static Result<EventCursor> parse(std::string_view text);

  // Returns an opaque word, such as "e9f3a07c29f3a07eb". That of the default cursor is "0".
  std::string text() const;

  friend auto operator<=>(const EventCursor&, const EventCursor&) = default;
};

}  // namespace goakt::storage
