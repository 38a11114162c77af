#pragma once

#include "goakt/actor/lookup.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/node/operations/local_node.h"

#include <optional>
#include <string>
#include <string_view>

// Finds the actors that operators name. All functions except the first block while a name is being
// resolved, and can fail with the errors of the store of names.
namespace goakt::operations {

// Finds an actor of this node, system actors too: see find_actor(). Errors: actor_not_found,
// ambiguous_name.
[[nodiscard]] GOAKT_INTERNAL_API Result<Pid> find_here(const LocalNode& node, std::string_view name,
                                                       NameMatch match = NameMatch::exact);

// Finds a top-level actor in this cluster, but not in other datacenters. Requires an actor
// registry. Errors: those of Directory::resolve, request_timeout.
[[nodiscard]] Result<Pid> find_registered(const LocalNode& node, std::string_view name);

// Returns the remoting address of the node that runs the top-level actor of that name, if it is
// another one. Returns nothing if this node runs it, if it does not exist, or if the cluster has no
// actor registry.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::optional<std::string>> find_other_node(
    const LocalNode& node, std::string_view actor);

// Returns true if the error of a lookup says that no node runs the actor now. It does not block.
inline bool runs_nowhere(const Error& lookup) {
  return lookup.is(ErrorCode::actor_not_found) || lookup.is(ErrorCode::relocation_in_progress) ||
         lookup.is(ErrorCode::quarantined) || lookup.is(ErrorCode::held_off);
}

// Finds an actor to which messages can be sent, on any node if the cluster has an actor registry:
// NAME, or the path of a descendant. Errors: those of find_here().
[[nodiscard]] GOAKT_INTERNAL_API Result<Pid> find_on_any_node(const LocalNode& node,
                                                              std::string_view name);

}  // namespace goakt::operations
