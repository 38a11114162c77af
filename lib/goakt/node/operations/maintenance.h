#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/node/operations/cordons.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/drainer.h"
#include "goakt/node/operations/node_shutdown.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/rebalancer.h"
#include "goakt/node/operations/stored_schedules.h"

#include <string>
#include <vector>

namespace goakt::operations {

// The entry point for the operations with which operators take a member out of service and control
// where actors run. It owns the classes that carry them out, and starts moves of actors. It also
// gives this node the cordon and the weight that the placement rules have for it. Thread-safe.
class GOAKT_INTERNAL_API Maintenance {
 public:
  // Reads the rules and the states of the members.
  explicit Maintenance(Dependencies deps);
  ~Maintenance();
  Maintenance(const Maintenance&) = delete;
  Maintenance& operator=(const Maintenance&) = delete;

  cluster::PlacementService& placement() { return deps_.placement; }

  cluster::CurrentRules& rules() { return deps_.rules; }

  StoredSchedules& schedules() { return schedules_; }

  Drainer& drainer() { return drainer_; }

  Cordons& cordons() { return cordons_; }

  NodeShutdown& shutdown() { return shutdown_; }

  Rebalancer& rebalancer() { return rebalancer_; }

  // Stores the weight of this node in the rules, and calls follow_rules(). Errors: those of
  // CurrentRules::update.
  [[nodiscard]] OrProblem<void> set_weight(int weight);
  // Makes that change in a copy of the rules.
  void write_weight(int weight, cluster::PlacementRules& changed) const;
  // Gives this node the weight and the cordon that the rules have for it, which otherwise takes up
  // to two seconds. Blocks until the other members know them, for a second at most.
  void follow_rules();
  // The same, but sends nothing if this node already has them.
  void catch_up_with_rules();
  // Sets MemberStatus::is_unproven. After a change, it blocks as follow_rules() does.
  void set_unproven(bool is_unproven);

  // Starts an operation that executes the job.
  [[nodiscard]] OrProblem<OperationPtr> start_moves(OperationRequest request, cluster::MoveJob job);
  // Takes over a drain, a rebalance or a move whose process has failed: see report_interrupted().
  // Returns null if there is no such operation. Blocks. Errors: those of the store.
  [[nodiscard]] OrProblem<OperationPtr> recover_moves(const std::string& id);

  // The first step of a stop. Ends moves and the rebalance, and blocks for NodeShutdown::prepare().
  void shut_down();
  // The last step before the actors stop. Blocks for NodeShutdown::finish_forwarding(), and closes.
  void finish_forwarding();

  // Ends all work at once. Call it before the executor stops.
  void close() { runner_.close(); }

 private:
  coro::Task<> open();
  coro::Task<> run();
  coro::Task<OrProblem<void>> store_weight(int weight);

  const Dependencies deps_;
  OperationRunner runner_;
  StoredSchedules schedules_{{deps_.system, deps_.view, deps_.rules, deps_.clock, deps_.log},
                             runner_.strand()};
  OwnState state_{deps_};
  Drainer drainer_{deps_, runner_, state_};
  Cordons cordons_{deps_, runner_, state_, drainer_};
  NodeShutdown shutdown_{deps_, runner_, state_, drainer_};
  Rebalancer rebalancer_;
};

}  // namespace goakt::operations
