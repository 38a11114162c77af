#pragma once

#include "session.h"

#include <optional>
#include <string_view>

namespace goaktctl {

// Returns the document of a node with these additional members:
//
//   kinds       the number of actors or active grains of each kind that runs there
//   singletons  the singletons among those actors
//   events      its latest events or, if it does not respond, those of the endpoint's node about it
//
// A member that could not be read is absent, and `unavailable` has the reason under its name.
// Returns nothing, and the exit code, only if the request for `target` itself has failed.
std::optional<Json> get_node_details(Session& session, std::string_view target, int& exit);

}  // namespace goaktctl
