#pragma once

#include "goakt/base/async/task.h"
#include "goakt/node/operations/dependencies.h"

#include <cstdint>
#include <functional>

namespace goakt::operations {

// Waits until the stop of this member would lose no tell that is on its way to an actor elsewhere.
// A tell for an actor that has moved away passes these queues:
//
//   backlog of the sender -> mailbox of the forwarder -> its route -> backlog of this node
//
// The last one also has the tells that this node's own actors have sent, including those that have
// moved since.
//
// Calls `keep_waiting` with the number of tells at short intervals. Returns that number if it gets
// false or no other member is left, and otherwise 0.
coro::Task<std::uint64_t> await_waiting_tells(
    const Dependencies& deps, const std::function<bool(std::uint64_t waiting)>& keep_waiting);

}  // namespace goakt::operations
