#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <functional>
#include <vector>

namespace goakt::cluster {

// Removes the records that grains of failed nodes have left, and calls `activate` for the eager
// ones. Other grains need neither, because their next message replaces the record, but it may never
// come. The grains of GoAkt (Go) nodes are left to DepartedGoNodes while `has_go_nodes`. Returns
// the number of all records. Errors: those of the store.
coro::Task<Result<std::size_t>> clear_orphaned_grains(Store& store,
                                                      std::vector<NodeAddress> present,
                                                      bool has_go_nodes,
                                                      std::function<void(const GrainId&)> activate);

}  // namespace goakt::cluster
