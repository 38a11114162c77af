#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/event_cursor.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::storage {

// Records how far a projection has read the feed. Plain value.
//
// The position is the body of a row of the projection's grain (RowKind::position), which is never
// delivered to a handler. The row is read when the grain is loaded, and replaced when the grain
// saves. It has a due time only if the projection has stopped after a failure. At that time, the
// grain is woken to try again.
struct GOAKT_INTERNAL_API ProjectionPosition {
  // Describes why a projection has stopped and cannot process its next event.
  struct Failure {
    std::string event_type;  // empty if the feed does not continue there
    std::string error;
    int attempts = 0;
  };

  std::optional<EventCursor> after = {};  // no value: before the oldest stored event
  std::optional<Failure> failure = {};

  // Error: state_unreadable.
  static Result<ProjectionPosition> decode(std::string_view body);

  // Returns the position of the first event that has been neither handled nor passed over.
  std::int64_t next() const { return (after ? after->position : 0) + 1; }

  // A failure ends when its event is passed.
  void advance(const EventCursor& cursor);
  // Counts a failed attempt at next().
  void stop(std::string event_type, const Error& error);

  // The effects that remove the stored position, and that store this one.
  static Effect removal();
  Effect reminder() const;
};

}  // namespace goakt::storage
