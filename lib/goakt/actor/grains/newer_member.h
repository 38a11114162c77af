#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/result.h"

#include <string_view>

// During an update of the application, a grain moves to a member with a newer version if this one
// cannot read its state or its next message (docs/internals/moves.md#updates-of-an-application). It
// moves only if such a member has said that it can, and never the other way, so it cannot bounce.
// For the thread that runs the grain's turn.
namespace goakt::internal {

// Returns true if a newer member has the kind of the grain, and handles the type. Here and below,
// an empty type stands for the state.
bool has_newer_member(const Cell& grain, std::string_view type);
// Returns true if a newer member handles the message, and this node does not or would ignore some
// of its fields.
bool is_for_newer_member(const Cell& grain, const Message& message);
// Returns true if a protobuf message has fields or enumerators that this node does not know.
bool has_unknown_fields(const Message& message);
// Error: invalid_message, if the message has such fields. Stored work must then wait for a version
// that knows them, because its sender cannot learn that they were ignored.
Status check_stored_fields(const Message& message);

// Error: overloaded, if the newer members that handle the type cannot take the grain now. It must
// then stay, because it would be refused there or handed back.
Status check_newer_member_is_ready(const Cell& grain, std::string_view type);
// Deactivates the grain, and has it activated on a newer member that handles the type. The grain
// takes no further message, and its mailbox follows it.
void leave_for_newer_member(Cell& grain, std::string_view type);

}  // namespace goakt::internal
