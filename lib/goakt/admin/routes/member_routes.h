#pragma once

#include "goakt/admin/rest.h"

#include <string_view>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;

// Adds the GET routes of `here` for requests about other members of the cluster that are goaktd:
// about the one at the remoting address `target_node`, or about those in the query parameter
// `nodes` ("all", or ids separated by commas). The response to the latter has the documents of all
// of them. All arguments must outlive the router.
void add_member_routes(Router& router, const Router& here, node::Node& node,
                       AdminMetrics& admin_metrics);

// Forwards the request to the goaktd at the remoting address `target_node`. Error: peer_unsupported
// if the node there is not a goaktd of this cluster.
HandlerResult forward_request(const Request& request, node::Node& node,
                              AdminMetrics& admin_metrics);

}  // namespace goakt::admin
