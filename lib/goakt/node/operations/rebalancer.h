#pragma once

#include "goakt/base/async/locks.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/member_health.h"
#include "goakt/cluster/placement/grain_plan.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/move_plan.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/refusal.h"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt::operations {

// Runs rebalances, one at a time in the whole cluster (cluster::RebalanceClaim). If the member that
// runs one fails or stops working, another one continues with a new operation
// (cluster::standby_delay). A drain of any member ends it. Thread-safe; all calls except
// is_joining() wait for the store.
class GOAKT_INTERNAL_API Rebalancer {
 public:
  // `parts` must outlive it. The strand must be closed before it is destroyed.
  Rebalancer(const Parts& parts, coro::Strand& strand);

  // Returns what a rebalance would move now. Young and busy actors are spared, and are listed as
  // staying if no others move in their place. Errors: those of the store and of remoting.
  [[nodiscard]] Result<cluster::MovePlan> plan(const cluster::RebalanceOptions& options) const;
  // The same for grains, which follow the moves of `actors` actors. Blocks.
  cluster::GrainPlan plan_grains(cluster::RebalanceOptions options, std::uint64_t actors) const;
  // Starts the operation "placement.rebalance". Refusals: wrong_state if another one is running,
  // drain_in_progress, errors of the store.
  [[nodiscard]] OrRefusal<OperationPtr> start(const cluster::RebalanceOptions& options,
                                              const std::string& by, const std::string& request_id);

  // Continues an abandoned rebalance, and starts that of cluster.rebalance-on-join. Call it
  // periodically, on the strand.
  coro::Task<> tick();

  // Returns true until the rebalance of cluster.rebalance-on-join has ended.
  bool is_joining() const { return is_joining_; }

  // Cancels the rebalance of this node, waits for its end, and starts no other.
  void stop();

 private:
  bool is_own(const cluster::RebalanceClaim& claim) const;
  cluster::MemberHealth health_of_owner(const cluster::RebalanceClaim& claim) const;
  // Returns true if the owner of the claim has been out of service for this node's duty delay.
  bool is_turn_to_resume(const cluster::RebalanceClaim& claim);
  // Returns the name of a member that is being drained.
  std::optional<std::string> find_draining() const;
  // Returns the change of the rules that removes a claim of this node.
  cluster::SharedRules::Change release_of_claim() const;

  // -- On the strand.
  // The Result is for Strand::serve(), whose only error is the end of the strand.
  coro::Task<Result<OrRefusal<OperationPtr>>> start_if_idle(cluster::RebalanceClaim wanted,
                                                            std::string request_id);
  // With `resumes`, `wanted` must still be the claim in the store. Requires the lock.
  coro::Task<OrRefusal<OperationPtr>> claim_and_start(cluster::RebalanceClaim wanted, bool resumes,
                                                      std::string request_id);
  // Returns the last operation, or null.
  coro::Task<Result<OperationPtr>> refuse_further();

  // -- On the thread of the operation.
  Status run(Operation& operation, const cluster::RebalanceOptions& options);
  // The second half of run(). It adds to the progress and the result of the actors' moves.
  Status move_grains(Operation& operation, const cluster::RebalanceOptions& options);
  // Checks that the rebalance may continue, and records how many moves a successor may make.
  Status renew_claim(std::uint64_t remaining_moves);

  const Parts& parts_;
  coro::Strand& strand_;
  std::atomic<bool> is_joining_;
  // A node that could not start its rebalance until then becomes ready without one.
  const TimePoint join_deadline_;

  // The rest belongs to the strand. The lock is held from the check that no rebalance is running
  // until the operation has started.
  coro::Locks locks_{strand_.scope()};
  OperationPtr operation_;  // the last one
  // The claim of another member that is not working, and when this node has noticed that.
  cluster::RebalanceClaim abandoned_;
  TimePoint abandoned_at_{};
  bool is_stopped_ = false;
};

}  // namespace goakt::operations
