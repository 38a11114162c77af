#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/member_health.h"
#include "goakt/cluster/placement/grain_plan.h"
#include "goakt/cluster/placement/move_plan.h"
#include "goakt/maintenance/operations.h"
#include "goakt/maintenance/parts.h"
#include "goakt/maintenance/refusal.h"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt::maintenance {

// Runs rebalances, one at a time in the whole cluster (cluster::RebalanceClaim). If the member that
// runs one fails or stops working, another one continues with a new operation
// (cluster::duty_delay). A drain of any member ends it. Thread-safe; all calls except is_joining()
// wait for the store.
class GOAKT_API Rebalancer {
 public:
  // `parts` must outlive it.
  explicit Rebalancer(const Parts& parts);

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
  // periodically.
  void tick();

  // Returns true until the rebalance of cluster.rebalance-on-join has ended.
  bool is_joining() const { return is_joining_; }

  // Cancels the rebalance of this node, waits for its end, and starts no other.
  void stop();

 private:
  bool is_own(const cluster::RebalanceClaim& claim) const;
  cluster::MemberHealth health_of_owner(const cluster::RebalanceClaim& claim) const;
  // Returns true if the owner of the claim has been out of service for this node's duty delay.
  bool is_turn_to_resume(const cluster::RebalanceClaim& claim) GOAKT_REQUIRES(mutex_);
  // Returns the id of a member that is being drained.
  std::optional<std::string> find_draining() const;
  // With `resumes`, `wanted` must still be the claim in the store.
  OrRefusal<OperationPtr> claim_and_start(const cluster::RebalanceClaim& wanted, bool resumes,
                                          const std::string& request_id) GOAKT_REQUIRES(mutex_);
  Status run(Operation& operation, const cluster::RebalanceOptions& options);
  // The second half of run(). It adds to the progress and the result of the actors' moves.
  Status move_grains(Operation& operation, const cluster::RebalanceOptions& options);
  // Checks that the rebalance may continue, and records how many moves a successor may make.
  Status renew_claim(std::uint64_t remaining_moves);
  void release_claim();

  const Parts& parts_;
  std::atomic<bool> is_joining_;
  // A node that could not start its rebalance until then becomes ready without one.
  const TimePoint join_deadline_;

  Mutex mutex_;
  OperationPtr operation_ GOAKT_GUARDED_BY(mutex_);  // the last one
  // The claim of another member that is not working, and when this node has noticed that.
  cluster::RebalanceClaim abandoned_ GOAKT_GUARDED_BY(mutex_);
  TimePoint abandoned_at_ GOAKT_GUARDED_BY(mutex_){};
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::maintenance
