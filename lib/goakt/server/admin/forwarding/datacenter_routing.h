#pragma once

#include "goakt/server/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// Returns the remoting address of the other node that runs the actor `name` of a request, if the
// request may go to another datacenter, or else nothing. Replaces NAME@DATACENTER by NAME.
//
// Without a datacenter in the name, only reads and messages leave this cluster: a repeated command
// to stop an actor must not reach another one of the same name. Blocks during the search.
OrProblem<std::optional<std::string>> route_to_datacenter(std::string& name, const Request& request,
                                                          const operations::LocalNode& node);

}  // namespace goakt::admin
