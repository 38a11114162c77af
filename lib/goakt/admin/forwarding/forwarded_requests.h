#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/async/quota.h"
#include "goakt/rest/worker_pool.h"

#include <cstddef>

namespace goakt::node {
class Node;
}

namespace goakt::remoting {
struct AdminRequest;
struct AdminResponse;
}  // namespace goakt::remoting

namespace goakt::admin {

class RequestPipeline;

// Returns true if only trusted nodes can connect to this one: with TLS and client certificates,
// remoting.insecure or remoting.trust-loopback. The node must have remoting.
bool trusts_nodes(node::Node& node);

// Handles the requests that other members forward to this node: see forwarder.h.
//
// If this node trusts the others, a request has the role that its caller has on the other node.
// Otherwise, any local user could claim any role, so it has at most that of a viewer.
class ForwardedRequests {
 public:
  // `node` and `pipeline` must outlive it.
  ForwardedRequests(node::Node& node, RequestPipeline& pipeline);
  // Waits for the requests that are being handled.
  ~ForwardedRequests();
  ForwardedRequests(const ForwardedRequests&) = delete;
  ForwardedRequests& operator=(const ForwardedRequests&) = delete;

 private:
  remoting::AdminResponse handle(remoting::AdminRequest forwarded);

  node::Node& node_;
  RequestPipeline& pipeline_;
  Quota in_pool_{Limit::admin_requests, Quota::kRequestBytes};
  // A change may wait for an actor for a minute, which must not make this node look silent.
  WorkerPool readers_{8};
  WorkerPool changers_{64};
};

}  // namespace goakt::admin
