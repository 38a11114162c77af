#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/move_journal.h"
#include "goakt/cluster/placement/io/plan_executor.h"
#include "goakt/node/operations/operations.h"

#include <functional>
#include <string>
#include <unordered_set>

namespace goakt::operations {

// Optional arguments of run_moves(), the function that moves a set of actors to other members. They
// customize how the function finishes and what it reports. For example, a drain uses them to run a
// last step after all actors have moved.
struct MoveEnding {
  // Returns true if this node, which is the only source, no longer has the actor.
  std::function<bool(const std::string& name)> has_left = {};
  // The last step, if no move has failed. The operation has its result by then.
  std::function<coro::Task<Status>()> finish = {};
  // If set, it has the losses of earlier steps, and gets those of the moves too.
  cluster::LossReport* losses = nullptr;
  // Returns the actors whose failed moves do not count, because they are going to be stored.
  std::function<std::unordered_set<std::string>()> stored_instead = {};
};

// Executes the job as the work of an operation. In every case, the result of the operation names
// each actor and what has become of it. Errors: those of cluster::Execution and of `ending`.
coro::Task<Status> run_moves(Operation& operation, cluster::PlacementService& placement,
                             cluster::MoveJob job, MoveEnding ending);

// Sets `losses` in the result, if there are any.
void report_losses(Operation& operation, const cluster::LossReport& losses);
// Returns the outcome of a shutdown with losses, to which nobody has consented.
Status failure_of_lossy_stop();

// Ends an operation whose process has failed. It moves nothing: it waits for the relocation,
// reports what has become of each actor, and fails.
coro::Task<Status> report_interrupted(Operation& operation,
                                      const cluster::PlacementService& placement,
                                      cluster::MoveJournal::Contents journal);

}  // namespace goakt::operations
