#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/planner.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

// Carries out plans, whatever their cause (docs/internals/moves.md#one-planner).

namespace goakt::cluster {

class PlacementService;

struct MoveLimits {
  // The number of actors or grains that move, and therefore pause, at the same time.
  std::size_t concurrency = 32;
  // How long an actor may take to finish its message.
  Duration grace = std::chrono::seconds(10);
  // No actor begins to move after this time.
  Duration deadline = std::chrono::hours(24);
  // In moves per second; 0 is no limit.
  std::uint64_t rate = 0;
  // A plan with other losses ends the job, and an actor whose move would have them stays.
  AcceptedLosses accepted = AcceptedLosses::minor;
};

// The part of a MoveJob that starts the actors that run on no member. They are down already, so all
// targets get their batches at the same time.
struct StartJob {
  // Maximum number of actors in one batch.
  static constexpr std::size_t kMaxBatch = 500;
  // Maximum size of the actors in one batch. A larger actor has a batch of its own.
  static constexpr std::size_t kMaxBatchBytes = std::size_t{1024} * 1024;
  // The batches that a member gets at the same time. One stops counting after kSlowStartTime.
  static constexpr std::size_t kParallelBatches = 4;

  struct Item {
    std::string group;  // Only actors of the same group share a batch.
    std::size_t bytes = 0;
  };

  std::function<Item(const std::string& name)> describe;
  // Asks the target to start the actors, and ends with its response. It may outlast the job.
  std::function<coro::Task<>(MoveBatch)> send;
  // For requests that must be smaller than kMaxBatchBytes.
  std::size_t max_bytes = kMaxBatchBytes;
};

// The parameters of one job that plans and executes actor moves. Drains, rebalances, manual
// moves and failovers all use the same code, and differ only in these parameters.
struct MoveJob {
  Wishes wishes;
  // For a Vacate, it lists only the MoveProgress::remaining() actors. After an error, it is called
  // again for up to 30 seconds.
  std::function<coro::Task<Result<Inventory>>(const MoveProgress&)> take_inventory;
  MoveLimits limits = {};
  // Called before each batch, with the number of all moves that will have been made if it succeeds.
  // An error ends the job.
  std::function<coro::Task<Status>(std::uint64_t moves)> may_move = {};
  // See forecast_losses().
  bool is_drain = false;
  // Returns true if, as a last resort, that tree moves without what the target cannot start.
  std::function<bool(const std::string& name)> may_lose_children = {};
  // Replaces the rules of the PlacementService, as for a dry run.
  std::shared_ptr<const PlacementRules> proposed_rules = {};
  // If it is set, the job carries out the starts of one plan, and counts no attempts. Only the
  // registry shows which actors are still missing, so whoever reads it begins the next job.
  std::optional<StartJob> starts = {};
};

// The callback interface that is told about the progress of a Plan for moving actors, while that
// plan is executed. If a callback is a coroutine, the execution waits for it to finish.
class PlanObserver {
 public:
  virtual ~PlanObserver() = default;

  // These steps of the plan begin. All plans so far have named `actors` actors.
  virtual void on_starts(const Plan&) {}

  virtual void on_deactivations(const Plan&) {}

  virtual coro::Task<> on_moves(const Plan&, std::size_t /*actors*/) { co_return; }

  virtual void on_transfers(const Plan&) {}

  // A batch has ended.
  virtual coro::Task<> on_moved(const MoveBatch&, const std::vector<Status>&) { co_return; }

  virtual void on_transferred(std::uint64_t /*grains*/) {}

  // A grain that the plan names has been asked to move. If it has, `arrival` is the member that
  // runs it now, which need not be the target. That id is empty if the registry names no member.
  virtual void on_offered(const GrainTransfer&, const std::optional<MemberId>& /*arrival*/) {}
};

// The result of moving a group of grains to another member (a GrainTransfer). It says how many
// grains have moved, and why the others have not.
struct TransferOutcome {
  GrainTransfer transfer;
  std::uint64_t moved = 0;
  std::optional<Problem> failure = {};
};

struct Execution {
  // Errors: request_timeout at the deadline, request_canceled, those of the job's functions, and
  // invalid_argument for MoveLimits::accepted.
  Status status = {};
  // In every case, these have all that was planned for.
  std::vector<MoveOutcome> actors = {};
  std::vector<TransferOutcome> grains = {};
  LossReport losses = {};
};

// Asks the members for the trees that the inventory lacks, and applies add_tree() to its actors.
// Does not fail.
GOAKT_INTERNAL_API coro::Task<Result<Inventory>> describe_actors(const PlacementService& placement,
                                                                 Inventory inventory);

// Takes inventory, and returns the plan that execute() would carry out next, with its losses. A dry
// run prints it. Errors: those of MoveJob::take_inventory.
GOAKT_INTERNAL_API coro::Task<Result<Plan>> make_plan(const PlacementService& placement,
                                                      MoveJob job,
                                                      const MoveProgress* progress = nullptr);

// Carries out plans until one has nothing left to try, or a stop is requested; for a Shed, only one
// plan. It always ends. The arguments must exist until then. Its losses begin with the `earlier`
// ones.
coro::Task<Execution> execute(PlacementService& placement, const MoveJob& job,
                              PlanObserver& observer, std::stop_token stop,
                              LossReport earlier = {});

}  // namespace goakt::cluster
