#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/placement/io/plan_executor.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/own_state.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

namespace goakt::operations {

// The state in which a drain leaves a node that does not stop.
enum class AfterDrain : std::uint8_t {
  // Drained, or cordoned if the drain does not succeed.
  drained_or_cordoned,
  // Drained, or active again if the drain does not succeed and no rule cordons the node.
  drained_or_active,
  // The drain only moves the work away. However it ends, the node returns to the state that it had,
  // within the same operation, so that no later drain or cordon can be undone by mistake.
  previous_state
};

struct DrainRequest {
  Cause cause = {};
  cluster::MoveLimits limits = {.deadline = std::chrono::minutes(5)};
  // The possible targets. Empty: all members.
  std::vector<cluster::MemberId> to = {};
  // False for a node that leaves without a drain.
  bool moves_actors = true;
  // The node stops afterwards, so its singletons move even in a mixed cluster.
  bool leaves = false;
  // Skips the checks, ignores preferences that no target satisfies, and leaves even if actors
  // remain. It does not override MoveLimits::accepted.
  bool is_forced = false;
  AfterDrain after = AfterDrain::drained_or_cordoned;
};

// Drains this node: moves its actors to other members, and deactivates its grains. At most one
// drain runs at a time. Thread-safe, except for the functions that must run on the strand of the
// OperationRunner that is passed to the constructor.
class GOAKT_INTERNAL_API Drainer {
 public:
  // The arguments must outlive it, and the runner must be closed before it is destroyed.
  Drainer(const Dependencies& deps, OperationRunner& runner, OwnState& state)
      : deps_(deps), runner_(runner), state_(state) {}

  // Fails with drain_in_progress during a drain, and with wrong_state once the node is leaving. So
  // do plan() and start().
  [[nodiscard]] OrProblem<void> check_idle() const;

  // Checks the request, and returns what it would move. Further refusals: no_eligible_node,
  // kind_not_registered, and wrong_state for a pin.
  [[nodiscard]] OrProblem<cluster::Plan> plan(const DrainRequest& request);
  // Starts the operation "node.drain", or "node.leave" if no actors move. If its plan has
  // losses that are not accepted, it fails before it changes anything.
  [[nodiscard]] OrProblem<OperationPtr> start(DrainRequest request);

  // Returns true if such an operation has decided that the node stops.
  bool has_decided_to_leave() const { return has_decided_to_leave_; }

  // -- On the strand.

  // The same as check_idle().
  [[nodiscard]] OrProblem<void> check_no_drain() const;
  // Returns the number of the actors of this node that a drain would move.
  std::size_t count_movable_actors() const;
  // Returns a plan without steps, which has the `earlier` losses and those of a stop at this time.
  cluster::Plan forecast_stop(cluster::LossReport earlier = {}) const;
  // Waits until the actors that this node has accepted have started, for `limit` at most.
  coro::Task<> await_starting_actors(Duration limit, std::stop_token stop) const;
  // Cancels the drain that is running, without waiting for it.
  void cancel();
  // Ends the drain that is running, unless that of a shutdown.
  coro::Task<> end();
  // Refuses further requests, and ends the drain that is running.
  coro::Task<> begin_shutdown();
  // Runs a forced drain, after begin_shutdown(). Returns true if it has completed before its
  // deadline.
  coro::Task<bool> drain_for_shutdown(const Cause& cause, const cluster::MoveLimits& limits);

 private:
  // Does not fail.
  coro::Task<Result<cluster::Plan>> forecast(const DrainRequest& request) const;
  OrProblem<void> check_survivors() const;
  OrProblem<void> check_grains(const cluster::PlacementRules& rules) const;
  // Returns the actors and, if the request names targets, the grains, which then move like actors.
  std::vector<cluster::PlacedActor> moving_by_name(const DrainRequest& request) const;
  std::vector<cluster::PlacedActor> local_actors() const;
  cluster::MoveJob job_for(const DrainRequest& request) const;
  void log_end(const Operation& operation, const Status& ended, std::uint64_t tells) const;

  // -- On the strand.
  OrProblem<OperationPtr> begin(DrainRequest request);
  coro::Task<Status> run(Operation& operation, const DrainRequest& request);
  coro::Task<Status> drain(Operation& operation, const DrainRequest& request,
                           cluster::LossReport& losses);

  const Dependencies& deps_;
  OperationRunner& runner_;
  OwnState& state_;
  std::atomic<bool> has_decided_to_leave_{false};

  // The rest belongs to the strand.
  // The last operation. Until it has finished, only its work changes the state.
  OperationPtr operation_;
  bool is_shutting_down_ = false;
  // The last operation has moved all that it could, whatever that has lost.
  bool has_completed_ = false;
};

}  // namespace goakt::operations
