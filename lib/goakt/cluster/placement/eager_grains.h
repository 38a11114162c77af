#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/cluster/store/store.h"
#include "goakt/remote/wire/member_requests.h"

#include <vector>

namespace goakt::cluster {

// Lets `go_nodes`, which must not be empty, activate the grains in `entries` that DepartedGoNodes
// has released. Each node gets an equal share, in requests that `peers` can send. A node does not
// report its kinds of grains, so a grain that fails is offered to each of the others.
// Returns the grains that all have refused.
//
// GoAkt replaces the record of each grain, or removes it if the activation fails. Therefore only
// grains whose requests have not arrived remain released.
coro::Task<std::vector<wire::NotRelocated>> activate_eager_grains(
    wire::RpcClient& peers, std::vector<StoreEntry> entries, std::vector<NodeAddress> go_nodes);

}  // namespace goakt::cluster
