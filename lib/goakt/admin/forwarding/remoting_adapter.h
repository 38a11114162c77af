#pragma once

#include "goakt/admin/forwarding/peer_actor.h"
#include "goakt/admin/rest.h"

#include <chrono>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;

// Longer than the other node waits in a lookup for an actor that is starting.
inline constexpr std::chrono::seconds kCallTimeout{5};

// Returns the request's `target_node`, which must be set, for calls with that timeout.
Peer peer_of(const Request& request, node::Node& node, Duration timeout = kCallTimeout);

// Adds the routes of `here` for requests about another node. Those about actors use only remoting
// calls that every GoAkt node supports. The others are forwarded if that node is a goaktd of this
// cluster, and return peer-unsupported if not. All of them need the role operator, because a viewer
// could otherwise make this node connect to any address.
void add_peer_routes(Router& router, const Router& here, node::Node& node,
                     AdminMetrics& admin_metrics);

}  // namespace goakt::admin
