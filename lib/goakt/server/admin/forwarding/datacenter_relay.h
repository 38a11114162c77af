#pragma once

#include "goakt/server/admin/rest.h"

#include <string>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::remote {
struct AdminRequest;
}

namespace goakt::admin {

class StreamPump;

// Returns the id of the other datacenter that the request is about, according to its route's Target
// or its query parameter `dc`, or else an empty text. Stale records and those of failed datacenters
// count, too. Errors: dc_not_found, ambiguous_name, and those of need_datacenters().
OrProblem<std::string> find_target_datacenter(const Request& request,
                                              const operations::LocalNode& node);

// Forwards admin requests to a member of another datacenter. That member handles them like requests
// from its own clients, except that it never forwards them to yet another datacenter. Thread-safe.
//
// A request that makes a change cannot be retried after a lost connection, because it may already
// have taken effect. The relay therefore first sends harmless probes to find a member that
// responds, and then sends the request once. Successive requests go to the same member, because
// cursors, event ids and idempotency keys are valid only on the node that has issued or stored
// them.
class DatacenterRelay {
 public:
  // The references must outlive it.
  DatacenterRelay(const operations::LocalNode& node, StreamPump& pump) : node_(node), pump_(pump) {}

  // Returns the response of the request's `target_datacenter`. Blocks. Problems: peer_unsupported
  // for GoAkt (Go), node_unreachable, node_timeout.
  HandlerResult relay(const Request& request);

 private:
  const operations::LocalNode& node_;
  StreamPump& pump_;
};

// What a request that has arrived from another node is to DatacenterRelay.
enum class Relayed : std::uint8_t {
  no,
  // It asks whether this node would handle a request. The status 204 means that it would.
  probe,
  request,
  // It is meant for another datacenter, one of whose members has had the address of this node.
  misdirected,
};

// Also restores the path and the query that the client has sent, apart from the parameter `dc`.
Relayed unwrap_relayed(remote::AdminRequest& request, const operations::LocalNode& node);

}  // namespace goakt::admin
