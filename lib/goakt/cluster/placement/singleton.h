#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/actor_record.h"

#include <string>

namespace goakt::cluster {

// A singleton is an actor like others: its name belongs to at most one actor in the cluster, and
// the coordinator starts it again when its node has left. What is special is that it prefers the
// oldest member (see choose_node()), and that a second spawn returns it. These are the rules for
// the latter.

// Returns true if a spawn of a singleton that has failed may succeed later.
GOAKT_INTERNAL_API bool is_worth_retrying(const Error& error);

// Returns the address of the actor that has the name, if it is the wanted singleton. Error:
// actor_already_exists, which says what has the name instead.
[[nodiscard]] GOAKT_INTERNAL_API Result<Address> accept_singleton(const ActorRecord& existing,
                                                                  const std::string& kind,
                                                                  const std::string& role);

}  // namespace goakt::cluster
