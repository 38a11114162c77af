#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/call.h"
#include "goakt/server/admin/rest.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// A node that an admin route queries through remoting, and the timeout for each of its responses.
struct Peer {
  wire::RpcClient& client;
  HostPort address;
  Duration timeout;
  std::string node_name;

  template <class Query>
  [[nodiscard]] Result<typename Query::Response> ask(Query query) const {
    return client.call(address, std::move(query), timeout).get();
  }
};

// The name that identifies an actor in requests to its node: NAME, or PARENT/NAME for a child.
std::string peer_name(const Address& actor);
// The state as the API writes it: "running", "suspended", "stopping" or "stopped".
[[nodiscard]] Result<std::string> peer_state(const Peer& peer, const std::string& name);

// The documents of an actor on another node, from the data that every GoAkt node provides. Members
// for which there is no data are omitted.
[[nodiscard]] Result<Json> peer_actor_summary(const Peer& peer, const Address& actor);
[[nodiscard]] Result<Json> peer_actor_document(const Peer& peer, const Address& actor);
// The same document as the actor's node returns, if that is a goaktd of the cluster; otherwise
// peer_actor_document(). `request` is the caller's.
[[nodiscard]] Result<Json> remote_actor_document(const Request& request, const Peer& peer,
                                                 const Address& actor,
                                                 const operations::LocalNode& node);

struct PeerTreeShape {
  std::int64_t max_children;
  std::int64_t nodes_left;  // the number of actors that may still be added
};

// The actor and `depth` levels of descendants. At depth 0 its children are only counted.
[[nodiscard]] Result<Json> peer_subtree(const Peer& peer, const std::string& name,
                                        std::int64_t depth, PeerTreeShape& shape);

}  // namespace goakt::admin
