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

// How far a projection has followed the feed. Plain value.
//
// It is stored as a work::Position, which a load reads and a save replaces, and which no handler
// gets. That row becomes due only if the projection has stopped, and begins the retry.
struct GOAKT_INTERNAL_API ProjectionPosition {
  // Why the projection cannot get past next().
  struct Failure {
    std::string event_type;  // empty if the feed does not continue there
    std::string error;
    int attempts = 0;
  };

  std::optional<EventCursor> after = {};  // no value: before the oldest stored event
  std::optional<Failure> failure = {};

  // Error: state_unreadable.
  static Result<ProjectionPosition> decode(std::string_view schedule);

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
