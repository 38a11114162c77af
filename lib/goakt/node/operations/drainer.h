#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/placement/move_plan.h"
#include "goakt/node/operations/move_operation.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/refusal.h"
#include "goakt/node/operations/schedule_moves.h"

#include <atomic>
#include <cstddef>
#include <string>
#include <vector>

namespace goakt::operations {

// Who takes a node out of service, and why.
struct Cause {
  std::string by = {};
  std::string reason = {};
  std::string request_id = {};
};

struct DrainRequest {
  Cause cause = {};
  MoveLimits limits = {.deadline = std::chrono::minutes(5)};
  // The ids of the possible targets. Empty: all members.
  std::vector<std::string> to = {};
  // False for a node that leaves without a drain.
  bool moves_actors = true;
  // The node stops afterwards, and its singletons move too.
  bool leaves = false;
  // Skips the checks, moves pinned actors, and leaves even if actors remain.
  bool is_forced = false;
  // If false, a drain that does not succeed makes the node active again.
  bool keeps_cordoned = true;
};

// Changes the state of this node, and drains it:
//
//   active <-> cordoned <-> draining -> drained -> leaving
//
// Calls block until the other members know the new state, for a second at most. They are refused
// with drain_in_progress during a drain, and with wrong_state once the node is leaving.
// Thread-safe.
class GOAKT_INTERNAL_API Drainer {
 public:
  // `parts` must outlive it.
  explicit Drainer(const Parts& parts) : parts_(parts) {}

  [[nodiscard]] OrRefusal<> check_idle() const;
  // Both succeed if there is nothing to change. A drained node counts as cordoned.
  [[nodiscard]] OrRefusal<> cordon(const Cause& cause);
  [[nodiscard]] OrRefusal<> uncordon(const Cause& cause);

  // Checks the request, and returns what it would move. Further refusals: no_eligible_node,
  // kind_not_registered.
  [[nodiscard]] OrRefusal<cluster::MovePlan> plan(const DrainRequest& request);
  // Returns what would become of the schedules of this node.
  std::vector<ScheduleMove> plan_schedules(const DrainRequest& request) const;
  // Starts the operation "node.drain", or "node.leave" if no actors move.
  [[nodiscard]] OrRefusal<OperationPtr> start(DrainRequest request);
  // Returns true if such an operation has decided that the node stops.
  bool has_decided_to_leave() const;

  // Prepares the stop of the node as the settings shutdown.* say. Replaces a drain that is running.
  // Schedules are handed over even without a drain. Blocks.
  void shut_down();
  // The last step before the actors stop. Refuses further moves, and blocks while messages arrive
  // for actors that have moved, or tells depend on this node. The latter ends at
  // shutdown.drain-timeout, which counts from the call of shut_down().
  void finish_forwarding();
  // Makes both return as soon as the moves in progress have ended and their messages have had a few
  // seconds. Returns false if that changes nothing.
  bool hurry();

  // Returns true if the drain of shut_down() has left actors that should have moved, although
  // another member was active. They are relocated without their state and messages. Also
  // returns true if finish_forwarding() has left tells.
  bool is_drain_incomplete() const { return is_drain_incomplete_; }

 private:
  OrRefusal<> check_idle_locked() const GOAKT_REQUIRES(mutex_);
  OrRefusal<> check_survivors() const;
  std::size_t count_active_others() const;
  void set_state(cluster::NodeState state, const Cause& cause);
  std::vector<cluster::PlacedActor> local_actors() const;
  ScheduleScope schedule_scope(std::vector<std::string> to) const;
  // Singletons are not counted, because they are handed over afterwards.
  std::size_t count_movable_actors() const;
  void warn_of_remaining_actors(const OperationStatus& status, const std::string& reason) const;
  cluster::MovePlan plan_for(const std::vector<cluster::PlacedActor>& actors,
                             const DrainRequest& request) const;
  Result<OperationPtr> start_locked(DrainRequest request) GOAKT_REQUIRES(mutex_);
  Status run(Operation& operation, const DrainRequest& request);
  Status drain(Operation& operation, const DrainRequest& request);
  void hand_over_last_schedules();
  void drain_for_shutdown(const Cause& cause);
  // Blocks. Returns true if the drain has succeeded.
  bool run_forced_drain(const Cause& cause, const MoveLimits& limits);

  const Parts& parts_;
  std::atomic<bool> is_drain_incomplete_{false};

  mutable Mutex mutex_;
  CondVar hurried_;
  // The last one. Until it has finished, only its work changes the state.
  OperationPtr operation_ GOAKT_GUARDED_BY(mutex_);
  bool has_decided_to_leave_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_shutting_down_ GOAKT_GUARDED_BY(mutex_) = false;
  TimePoint shutdown_began_ GOAKT_GUARDED_BY(mutex_) = {};
  bool is_hurried_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::operations
