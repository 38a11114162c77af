#pragma once

#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/grains/grain_kind.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"

#include <string_view>

// The reasons for which this node does not activate a grain whose kind it has. In a cluster they
// are checked before the name is claimed, so a refusal leaves neither a record nor a row. Messages
// for an active grain pass none of them. Thread-safe, and no function blocks.
namespace goakt::internal {

class System;

// Returns the cause of the activation that this message needs.
ActivationCause cause_of_activation(const Message& message);

// Returns true if a new activation has a handler for the type with that Message::type_name().
bool kind_handles(const GrainKind& kind, std::string_view type);

// Errors: unhandled, quarantined, held_off, overloaded.
Status admit_activation(const GrainKind& kind, const GrainId& id, const ActivationCause& cause);

// Returns true if the error may be about the type in the cause, so that another message may still
// activate the grain.
bool is_refusal_of_message(const Error& error);

// The lookups of a kind that this node has need a worker. While all are stalled, an ask therefore
// fails with `overloaded`, so that its caller can retry elsewhere. A tell waits. `kind` may be
// null.
Status admit_lookup(const System& system, const GrainKind* kind, const Message& message);

// Returns an error `overloaded` while this node activates no grain of any kind.
Status check_node_capacity(const System& system);

}  // namespace goakt::internal
