#pragma once

#include "goakt/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;

// The remoting address of another node, for its address or the id of a member. Returns nothing if
// `name` is empty, means this node or is unknown.
std::optional<std::string> find_peer(const std::string& name, node::Node& node);

// Selects the routes that handle a request, by the node that it is about, or that runs the actor
// that it is about:
//
// - this node: the routes of this node;
// - GET requests about members that are goaktd: routes/member_routes.h;
// - all others: routes/peer_routes.h.
//
// Thread-safe.
class NodeRouter {
 public:
  // `node`, `here` and `admin_metrics` must outlive it.
  NodeRouter(node::Node& node, const Router& here, AdminMetrics& admin_metrics);

  // Sets the `target_node` and `actor` of a request that the routes of this node have authorized.
  // Errors: node_not_found, feature_disabled if remoting is disabled, and those of check_scope().
  tl::expected<void, ProblemDetails> route(Request& request) const;

  // Handles a request after route(). If it only reads and its actor has moved since, it follows the
  // actor, and `target_node` changes.
  Response dispatch(Request& request) const;

  // Updates the `target_node` of a request that is repeated, because the node of its actor may have
  // ended. Keeps it if the name cannot be resolved now.
  void route_again(Request& request) const;

 private:
  const Router& routes_for(const Request& request) const;

  node::Node& node_;
  const Router& here_;
  Router peer_routes_;
  Router member_routes_;
};

}  // namespace goakt::admin
