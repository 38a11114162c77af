#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/remote/wire/call.h"

#include <string>
#include <vector>

// What takes several requests to a GoAkt (Go) node. `timeout` applies to each of them.
namespace goakt::cluster {

// Lets the node start an actor from its encoded record, whose name must be free. GoAkt chooses the
// node of a singleton itself, so a singleton remains one only with `may_run_elsewhere`.
coro::Task<Status> spawn_on_go_node(wire::RpcClient& peers, NodeAddress node, std::string record,
                                    bool may_run_elsewhere, Duration timeout);

// Returns the singletons and the top-level actors that run on the node.
coro::Task<Result<std::vector<Address>>> list_go_actors(wire::RpcClient& peers, NodeAddress node,
                                                        Duration timeout);
// The same, but blocks.
GOAKT_INTERNAL_API Result<std::vector<Address>> await_go_actors(wire::RpcClient& peers,
                                                                const NodeAddress& node,
                                                                Duration timeout);

}  // namespace goakt::cluster
