#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// Where a reader of the events of durable grains continues: after the event that it has read last.
// Plain value. The default is the place before the first event that was ever recorded.
struct GOAKT_API EventCursor {
  // The position of that event in the feed or, in the history of one grain, its number.
  std::int64_t position = 0;
  // Tells that event from another one that gets its position after a restore of the database. A
  // cursor without a tag cannot notice that.
  std::optional<std::uint32_t> tag = {};

  // The inverse of text(). Error: invalid_argument.
  static Result<EventCursor> parse(std::string_view text);

  // Returns "41-9f3a07c2", or "41" if there is no tag.
  std::string text() const;

  friend auto operator<=>(const EventCursor&, const EventCursor&) = default;
};

}  // namespace goakt
