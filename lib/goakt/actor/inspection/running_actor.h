#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <string_view>

namespace goakt {

// The actor whose code a thread is running. The views are valid until that code returns.
struct RunningActor {
  std::string_view name;
  // Empty for a top-level actor.
  std::string_view parent;
  // The top-level actor that it is, or descends from. Empty for the actors of the runtime.
  std::string_view top_level;
  std::string_view kind;
  // Empty if it handles no message, as in pre_start.
  std::string_view message_type;
  // If that is a durable message or a reminder: the actor's id in the database, and its number.
  std::string_view durable_id;
  std::int64_t durable_message = 0;
};

// Returns the actor of the calling thread; all members are empty if there is none.
// Async-signal-safe. Threads that run actors have an alternate signal stack.
GOAKT_API RunningActor running_actor() noexcept;

}  // namespace goakt
