#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/move_journal.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/node/operations/operations.h"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace goakt::cluster {
class SharedRules;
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

// Actors that should leave their member.
struct Evacuation {
  std::vector<cluster::PlacedActor> actors;
  cluster::EvacuationOptions options;
};

// Asks the members for their loads, and chooses a target for each actor. Does not fail.
GOAKT_INTERNAL_API coro::Task<Result<cluster::MovePlan>> plan_moves(
    const cluster::PlacementService& placement, const cluster::SharedRules& rules,
    Evacuation evacuation);

// What distinguishes drains, rebalances and moves.
struct MoveWork {
  // Makes a plan from the current state of the cluster. After an error, it is called again for up
  // to 30 seconds.
  std::function<coro::Task<Result<cluster::MovePlan>>(const cluster::MoveProgress&)> plan;
  MoveLimits limits = {};
  // Called before each batch. An error ends the work.
  std::function<coro::Task<Status>(const cluster::MoveProgress&, const cluster::MoveBatch&)>
      may_move = {};
  // Returns true if the source no longer has the actor. Set if this node is the only source.
  std::function<bool(const std::string& name)> has_left = {};
  // The last step, if no move has failed. The operation has its result by then.
  std::function<coro::Task<Status>()> finish = {};
};

// Moves actors as the work of an operation, until nothing is left to do or it is cancelled. In
// every case, the result of the operation names each actor and what has become of it. Errors:
// request_timeout at the deadline, and those of the functions of `work`.
coro::Task<Status> run_moves(Operation& operation, cluster::PlacementService& placement,
                             const MoveWork& work);

// Ends an operation whose process has failed. It moves nothing: it waits for the relocation,
// reports what has become of each actor, and fails.
coro::Task<Status> report_interrupted(Operation& operation,
                                      const cluster::PlacementService& placement,
                                      cluster::MoveJournal::Contents journal);

}  // namespace goakt::operations
