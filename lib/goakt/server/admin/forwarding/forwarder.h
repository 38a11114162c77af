#pragma once

#include "goakt/server/admin/forwarding/datacenter_relay.h"
#include "goakt/server/admin/rest.h"

#include <optional>
#include <string>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// Returns true if this node is leaving its cluster.
bool is_leaving(const operations::LocalNode& node);

// The remoting address of another node, for its address or the id of a member. Returns nothing if
// `name` is empty, means this node or is unknown.
std::optional<std::string> find_peer(const std::string& name, const operations::LocalNode& node);

// Forwards an admin request to the node that should handle it. A client can choose that node with
// the query parameters `dc`, `node` and `nodes`. Otherwise the Target of the request's route
// determines the node; for example, a request about an actor goes to the node that runs the actor.
// Requests for another datacenter are sent by a DatacenterRelay.
//
// Normally the whole request is sent to the other node, which runs the same route. That is not
// possible if the other node runs GoAkt (Go), or if the request makes a change and the other node
// does not trust its peers. For those cases a route may have a fallback (remoting_adapter.h), which
// uses only the ordinary requests of remoting.
//
// Router::match() must have been called for each request. Thread-safe.
class Forwarder {
 public:
  // The references must outlive it. For `trusts_nodes`, see node::Remoting.
  Forwarder(const operations::LocalNode& node, bool trusts_nodes, const Router& router,
            StreamPump& pump)
      : node_(node), trusts_nodes_(trusts_nodes), router_(router), relay_(node, pump) {}

  // Sets the `target_datacenter`, or the `target_node` and `actor`, of a request of a client.
  // Errors: node_not_found, feature_disabled if remoting is disabled, and those of check_scope()
  // and find_target_datacenter().
  OrProblem<void> locate(Request& request) const;
  // Updates the `target_node` of a request that is repeated, because the node of its actor may have
  // ended. Keeps it if the name cannot be resolved now.
  void locate_again(Request& request) const;
  // Handles a request after locate(). If its actor has moved since, `target_node` changes.
  Response dispatch(Request& request) const;

  // Handles a request that another node has forwarded. It goes no further, so there are no loops.
  Response dispatch_forwarded(Request& request) const;

 private:
  Response dispatch_once(const Request& request) const;
  HandlerResult ask_datacenter(const Request& request) const;
  HandlerResult ask_nodes(const Request& request) const;
  HandlerResult ask_target_node(const Request& request) const;
  bool is_forwarded_whole(const Request& request) const;

  const operations::LocalNode& node_;
  const bool trusts_nodes_;
  const Router& router_;
  mutable DatacenterRelay relay_;
};

}  // namespace goakt::admin
