#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/placement/io/plan_executor.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/operations.h"

#include <atomic>
#include <cstddef>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace goakt::operations {

// Records who has cordoned or drained a node, and for what reason.
struct Cause {
  std::string by = {};
  std::string reason = {};
  std::string request_id = {};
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
  // remain. It does not override MoveLimits::requires_lossless.
  bool is_forced = false;
  // If false, a drain that does not succeed makes the node active again.
  bool keeps_cordoned = true;
};

// Cordons, uncordons and drains this node. These operations take the node through the following
// states:
//
//   active <-> cordoned <-> draining -> drained -> leaving
//
// A call that changes the state blocks until the other members know the new state, for a second at
// most. It fails with drain_in_progress during a drain, and with wrong_state once the node is
// leaving. Thread-safe, except that the member functions that are coroutines must run on the strand
// of the OperationRunner that is passed to the constructor.
class GOAKT_INTERNAL_API Drainer {
 public:
  // The arguments must outlive it, and the runner must be closed before it is destroyed.
  Drainer(const Dependencies& deps, OperationRunner& runner);

  [[nodiscard]] OrProblem<void> check_idle() const;
  // Both succeed if there is nothing to change. A drained node counts as cordoned. Unlike the state
  // after a drain, a cordon is a placement rule, and so survives restarts. Further errors: those of
  // SharedRules::update.
  [[nodiscard]] OrProblem<void> cordon(const Cause& cause);
  [[nodiscard]] OrProblem<void> uncordon(const Cause& cause);
  // Gives this node the weight and the cordon that the rules have for it. On the strand.
  void follow_rules();

  // Checks the request, and returns what it would move. Further refusals: no_eligible_node,
  // kind_not_registered, and wrong_state for a pin.
  [[nodiscard]] OrProblem<cluster::Plan> plan(const DrainRequest& request);
  // Starts the operation "node.drain", or "node.leave" if no actors move. If it must be lossless
  // and its plan is not, it fails before it changes anything.
  [[nodiscard]] OrProblem<OperationPtr> start(DrainRequest request);

  // Returns true if such an operation has decided that the node stops.
  bool has_decided_to_leave() const { return has_decided_to_leave_; }

  // Prepares the stop of the node as the settings shutdown.* say. Replaces a drain that is running.
  coro::Task<> shut_down();
  // The last step before the actors stop. Refuses further moves, and waits while messages arrive
  // for actors that have moved, or tells depend on this node. The latter ends at
  // shutdown.drain-timeout, which counts from the call of shut_down().
  coro::Task<> finish_forwarding();
  // Makes both return as soon as the moves in progress have ended and their messages have had a few
  // seconds. Returns false if that changes nothing.
  bool skip_drain();

  // Returns true if the drain of shut_down() has left actors that should have moved, although
  // another member was in service. They are relocated without their state and messages. Also
  // returns true if finish_forwarding() has left tells.
  bool is_drain_incomplete() const { return is_drain_incomplete_; }

 private:
  std::string name() const;
  // Does not fail.
  coro::Task<Result<cluster::Plan>> forecast(const DrainRequest& request) const;
  OrProblem<void> check_survivors() const;
  OrProblem<void> check_grains(const cluster::PlacementRules& rules) const;
  // Returns the actors and, if the request names targets, the grains, which then move like actors.
  std::vector<cluster::PlacedActor> moving_by_name(const DrainRequest& request) const;
  bool is_another_in_service() const;
  std::vector<cluster::PlacedActor> local_actors() const;
  std::size_t count_movable_actors() const;
  // Adds what would be lost if the node stopped now.
  void add_losses_at_stop(cluster::LossReport& losses) const;
  cluster::MoveJob job_for(const DrainRequest& request) const;
  void log_end(const Operation& operation, const Status& ended, std::uint64_t tells) const;

  // -- On the strand.
  OrProblem<void> check_no_drain() const;
  void set_state(cluster::NodeState state, const Cause& cause);
  void report_state(cluster::NodeState state, const Cause& cause) const;
  // Sets the state, and announces it.
  coro::Task<> enter(cluster::NodeState state, const Cause& cause);
  coro::Task<OrProblem<void>> set_cordoned(bool is_cordoned, const Cause& cause);
  OrProblem<OperationPtr> begin(DrainRequest request);
  coro::Task<Status> run(Operation& operation, const DrainRequest& request);
  coro::Task<Status> drain(Operation& operation, const DrainRequest& request,
                           cluster::LossReport& losses);
  coro::Task<> drain_for_shutdown(const Cause& cause);
  // Returns true if the drain has succeeded before its deadline.
  coro::Task<bool> run_forced_drain(const Cause& cause, const cluster::MoveLimits& limits);

  const Dependencies& deps_;
  OperationRunner& runner_;
  std::atomic<bool> is_drain_incomplete_{false};
  std::atomic<bool> has_decided_to_leave_{false};
  std::stop_source skipped_;

  // The rest belongs to the strand.
  bool has_cordon_rule_;
  // The last operation. Until it has finished, only its work changes the state.
  OperationPtr operation_;
  std::optional<TimePoint> shutdown_began_;
};

}  // namespace goakt::operations
