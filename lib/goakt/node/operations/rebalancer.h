#pragma once

#include "goakt/base/async/locks.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/placement/grain_plan.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/move_plan.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/operations.h"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt::operations {

// Runs rebalances, one at a time in the whole cluster (cluster::RebalanceClaim). If the member that
// runs one fails or stops working, another one continues with a new operation
// (cluster::standby_delay). A drain of any member ends it. Thread-safe, except that tick() and
// stop() belong to the runner's strand.
class GOAKT_INTERNAL_API Rebalancer {
 public:
  // The arguments must outlive it, and the runner must be closed before it is destroyed.
  Rebalancer(const Dependencies& deps, OperationRunner& runner);

  // Returns what a rebalance would move now. Young and busy actors are exempt, and are listed as
  // staying if no others move in their place. Errors: those of the store and of remoting.
  coro::Task<Result<cluster::MovePlan>> plan(cluster::RebalanceOptions options) const;
  // The same for grains, which follow the moves of `actors` actors. The members are asked for their
  // loads up to `queries` times, until all have responded. Does not fail.
  coro::Task<Result<cluster::GrainPlan>> plan_grains(cluster::RebalanceOptions options,
                                                     std::uint64_t actors, int queries = 1,
                                                     std::stop_token stop = {}) const;
  // Starts the operation "placement.rebalance". Refusals: wrong_state if another one is running,
  // drain_in_progress, errors of the store, for which it blocks.
  [[nodiscard]] OrProblem<OperationPtr> start(const cluster::RebalanceOptions& options,
                                              const std::string& by, const std::string& request_id);

  // Continues an abandoned rebalance, and starts that of cluster.rebalance-on-join. Call it
  // periodically, on the strand.
  coro::Task<> tick();

  // Returns true until the rebalance of cluster.rebalance-on-join has ended.
  bool is_joining() const { return is_joining_; }

  // Cancels the rebalance of this node, waits for its end, and starts no other.
  coro::Task<> stop();

 private:
  bool is_own(const cluster::RebalanceClaim& claim) const;
  // Returns the name of a member that is being drained.
  std::optional<std::string> find_draining() const;
  // Returns the change of the rules that removes a claim of this node.
  cluster::SharedRules::Change release_of_claim() const;

  // -- On the strand.
  // Errors: those of the store.
  coro::Task<Result<cluster::OwnerState>> state_of_owner(const cluster::RebalanceClaim& claim);
  // Returns true if the claim has needed a successor for this node's standby_delay().
  coro::Task<bool> is_turn_to_resume(const cluster::RebalanceClaim& claim);
  coro::Task<OrProblem<OperationPtr>> start_if_idle(cluster::RebalanceClaim wanted,
                                                    std::string request_id);
  // With `resumes`, `wanted` must still be the claim in the store. Requires the lock.
  coro::Task<OrProblem<OperationPtr>> claim_and_start(cluster::RebalanceClaim wanted, bool resumes,
                                                      std::string request_id);
  coro::Task<Status> run(Operation& operation, const cluster::RebalanceOptions& options);
  // As plan(), but until the deadline, it fails while partitions of the map are moving.
  coro::Task<Result<cluster::MovePlan>> plan_if_settled(cluster::RebalanceOptions options,
                                                        TimePoint deadline) const;
  // The second half of run(). It adds to the progress and the result of the actors' moves.
  coro::Task<Status> spread_grains(Operation& operation, const cluster::RebalanceOptions& options);
  // Checks that the rebalance may continue, and records how many moves a successor may make.
  // Error: request_canceled.
  coro::Task<Status> renew_claim(std::uint64_t remaining_moves);

  const Dependencies& deps_;
  OperationRunner& runner_;
  std::atomic<bool> is_joining_;
  // A node that could not start its rebalance until then becomes ready without one.
  const TimePoint join_deadline_;

  // The rest belongs to the strand. The lock is held from the check that no rebalance is running
  // until the operation has started.
  coro::Locks locks_{runner_.strand().scope()};
  OperationPtr operation_;  // the last one
  cluster::Owners owners_;
  // The claim that needs a successor, and when this node has noticed that.
  cluster::RebalanceClaim abandoned_;
  TimePoint abandoned_at_{};
  bool is_stopped_ = false;
};

}  // namespace goakt::operations
