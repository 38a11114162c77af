#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/envelope.h"

#include <cstdint>
#include <optional>

// The ages of waiting messages. An envelope has no room for a time, and a tell must not read a
// clock. So an actor with a backlog marks its newest message a few times per second, and a message
// has arrived no later than the next mark behind it. A mark ends with its message.
//
// All times are those of Cell::last_activity_ms. All functions are for the actor's own turn.
namespace goakt::internal {

// Returns true if a mark is due, because the two times are in different intervals of 128 ms.
inline bool is_mark_due(std::int64_t earlier_ms, std::int64_t now_ms) {
  return (earlier_ms ^ now_ms) >> 7 != 0;
}

// For an actor that handles messages, at the end of a turn that has not emptied the mailbox.
void mark_backlog(Cell& cell, std::int64_t now_ms);

// For an actor that holds back its messages, before it takes new ones out of the inbox.
void note_held_arrivals(Cell& cell, std::int64_t now_ms);

// Marks the last of the messages that have left the inbox.
void mark_taken(Cell& cell);

// Removes the context of a marked message if it has nothing but the mark, which a handler must not
// notice. Returns true if it has.
bool remove_bare_mark(Envelope& message);

// Returns the mark that this actor has given to the message.
std::optional<std::int64_t> mark_of(const Cell& cell, const Envelope& message);

}  // namespace goakt::internal
