#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/quota.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/request_pool.h"

#include <cstddef>
#include <functional>
#include <string>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::node {
class Node;
class Remoting;
}  // namespace goakt::node

namespace goakt::remote {
struct AdminRequest;
struct AdminResponse;
}  // namespace goakt::remote

namespace goakt::admin {

class RequestPipeline;
class StreamPump;

// Handles the admin requests that other members and datacenters forward to this node (see
// forwarder.h). Members with an older version of the application also use this path: they ask this
// node to convert a message from or to JSON if they do not know all its fields (see
// server/common/gateway/converter.h). In addition, this class verifies the bearer tokens of clients
// that connect to the remoting port.
//
// If only trusted nodes can connect to this node (see node::Remoting::trusts_nodes), a request
// keeps the role that the forwarding node has assigned to the caller. Otherwise the request has at
// most the role viewer, because any local user could pose as a peer and claim a higher role.
class ForwardedRequests {
 public:
  // The node must have remoting. All three must outlive this object.
  ForwardedRequests(node::Node& node, RequestPipeline& pipeline, StreamPump& pump);
  // Waits for the requests that are being handled.
  ~ForwardedRequests();
  ForwardedRequests(const ForwardedRequests&) = delete;
  ForwardedRequests& operator=(const ForwardedRequests&) = delete;

 private:
  void submit(remote::AdminRequest forwarded, bool is_relayed,
              std::function<void(remote::AdminResponse)> respond);
  // `is_lowered` says that the request has a lower role than the other node has assigned.
  remote::AdminResponse handle(Request& request, bool is_lowered, std::size_t max_response);
  remote::AdminResponse respond_to_probe(const remote::AdminRequest& probe) const;

  node::Remoting& remoting_;
  const operations::LocalNode& node_;
  RequestPipeline& pipeline_;
  StreamPump& pump_;
  const std::size_t max_bytes_ = quota_bytes(node_);
  RequestPool pool_{RequestPool::kMaxRequests, RequestPool::kCapacity, max_bytes_};
  // The caller of a stream has its place already, and a refused poll would end the stream.
  Quota in_polling_{Limit::stream_polls, max_bytes_};
  BlockingPool pollers_{"goakt-http-job", 1};
  // Applications cause these, and must not keep operators out.
  Quota in_conversion_{Limit::conversions, max_bytes_};
  BlockingPool converters_{"goakt-http-job", 4};
};

}  // namespace goakt::admin
