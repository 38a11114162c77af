#pragma once

#include "goakt/cluster/members/member.h"
#include "goakt/server/admin/findings/finding.h"
#include "goakt/server/admin/rest.h"

#include <vector>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::node {
class Remoting;
}

// The registry can be wrong, so duplicates are found by comparing the actors that run. The cost
// grows with their number, and therefore this is done on request only.
namespace goakt::admin {

// Handles GET /v1/cluster/names: a page of the top-level actors that handle messages on this node.
HandlerResult list_running_names(const Request& request, const operations::LocalNode& node);

// Compares the names of these members, goaktd or GoAkt (Go), on behalf of `request`. Blocks.
Findings find_duplicates(const Request& request, const std::vector<cluster::Member>& members,
                         const Router& here, const operations::LocalNode& node,
                         node::Remoting& remoting);

// Finds the actors of the GoAkt (Go) members among these that have no record. Unlike a goaktd, such
// a member does not check its records, and no other node knows the options to write one. Blocks.
Findings find_unregistered(const std::vector<cluster::Member>& members,
                           const operations::LocalNode& node, node::Remoting& remoting);

}  // namespace goakt::admin
