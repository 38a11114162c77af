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

// Handles the requests that other members forward to this node: see api/member_request.h.
//
// If only trusted nodes can connect (TLS with client certificates, remoting.insecure or
// remoting.trust-loopback), a request has the role that its caller has on the other node.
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
  static constexpr std::size_t kThreads = 8;

  remoting::AdminResponse handle(remoting::AdminRequest forwarded);

  node::Node& node_;
  RequestPipeline& pipeline_;
  Quota in_pool_{Limit::admin_requests, Quota::kRequestBytes};
  WorkerPool workers_{kThreads};
};

}  // namespace goakt::admin
