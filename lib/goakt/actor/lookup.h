#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>

// An actor is identified by its path: NAME is a top-level actor, PARENT/NAME its child, and so on.
// Whole addresses (Pid::path()) are accepted, too.
namespace goakt {

class ActorSystem;

// Whether find_actor() accepts less than the whole path, if no actor has that as its whole path.
enum class NameMatch : std::uint8_t {
  whole,
  // PARENT/NAME may be the end of the path of exactly one actor, but NAME is the top-level actor
  // only. For whatever changes an actor: if the top-level actor has stopped, a repeated request
  // must not reach the child of another one.
  exact,
  // NAME may also be the only actor of that name. With a leading slash, and in an address, it is
  // the top-level actor only.
  unambiguous,
};

// Whether a lookup finds only user actors, or system actors too.
enum class ActorScope : std::uint8_t { user, all };

// Finds a running or suspended actor; system actors only if the scope is `all`. Errors:
// actor_not_found; ambiguous_name if several actors have that short name. Both errors list actors
// that may have been meant. Thread-safe, like all functions of this file.
[[nodiscard]] GOAKT_INTERNAL_API Result<Pid> find_actor(const ActorSystem& system,
                                                        std::string_view name, NameMatch match,
                                                        ActorScope scope = ActorScope::all);

// Returns the part of an address that identifies the actor on its node: "a" or "a/b/c". Returns
// any other text as it is. The result refers to `address`.
GOAKT_INTERNAL_API std::string_view exact_name(std::string_view address);

// Returns an address or an exact name as Ref::to_string() would, for logs and other texts that
// people read: "a", "parent/a" or "grain/cart/4711".
GOAKT_INTERNAL_API std::string text_form(std::string_view address);

}  // namespace goakt
