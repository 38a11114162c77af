#pragma once

#include "goakt/base/export.h"

#include <string>
#include <string_view>

namespace goakt {

struct Blame;
struct Envelope;

// Identifies the actor whose code a thread is currently running. The string views are valid until
// that code returns.
struct RunningActor {
  std::string_view name;
  // Empty for a top-level actor.
  std::string_view parent;
  // The top-level actor or the grain that it is, or descends from, and for a grain the parent in
  // its path. Both are empty for the actors of the runtime.
  std::string_view root;
  std::string_view root_parent;
  std::string_view kind;
  // Empty if it handles no message, as in pre_start.
  std::string_view message_type;
  // That message, if the actor has no history that could have contributed to a crash.
  const Envelope* first_message = nullptr;
};

// Returns the actor of the calling thread; all members are empty if there is none.
// Async-signal-safe. Threads that run actors have an alternate signal stack.
GOAKT_INTERNAL_API RunningActor running_actor() noexcept;

// Returns the name of its `root` in the quarantine.
std::string blamed_name(const RunningActor& actor);

// Returns what a crash of that actor is blamed on. Requires a `root`, and that the thread is held.
GOAKT_INTERNAL_API Blame blame_for(const RunningActor& actor, std::string_view signal);

}  // namespace goakt
