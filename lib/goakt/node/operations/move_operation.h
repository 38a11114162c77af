#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/node/operations/operations.h"

#include <cstddef>
#include <functional>
#include <string>

namespace goakt::cluster {
class PlacementService;
}

namespace goakt::operations {

struct MoveLimits {
  // The number of actors that move, and therefore pause, at the same time.
  std::size_t concurrency = 32;
  // How long an actor may take to finish its message.
  Duration grace = std::chrono::seconds(10);
  // No move begins after this time.
  Duration deadline = std::chrono::hours(24);
};

// What distinguishes drains, rebalances and moves.
struct MoveWork {
  // Makes a plan from the current state of the cluster. After an error, it is called again for up
  // to 30 seconds.
  std::function<Result<cluster::MovePlan>(const cluster::MoveProgress&)> plan;
  MoveLimits limits = {};
  // Called before each batch. An error ends the work.
  std::function<Status(const cluster::MoveProgress&, const cluster::MoveBatch&)> may_move = {};
  // Returns true if the source no longer has the actor. Set if this node is the only source.
  std::function<bool(const std::string& name)> has_left = {};
  // The last step, if no move has failed. The operation has its result by then.
  std::function<Status()> finish = {};
};

// Moves actors as the work of an operation, until nothing is left to do or it is cancelled. In
// every case, the result of the operation names each actor and what has become of it. Errors:
// request_timeout at the deadline, and those of the functions of `work`.
[[nodiscard]] GOAKT_INTERNAL_API Status run_moves(Operation& operation,
                                                  cluster::PlacementService& placement,
                                                  const MoveWork& work);

// Takes over a drain, a rebalance or a move whose process has failed. The new operation has the
// same id and moves nothing: it waits for the relocation, reports what has become of each actor,
// and fails. Returns null if there is no such operation. Blocks. Errors: those of the store and of
// Operations::start.
[[nodiscard]] GOAKT_INTERNAL_API Result<OperationPtr> recover_moves(
    const std::string& id, Operations& operations, cluster::PlacementService& placement);

}  // namespace goakt::operations
