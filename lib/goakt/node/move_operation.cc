#include "goakt/node/move_operation.h"

#include "goakt/cluster/placement_service.h"
#include "goakt/node/operations.h"

#include <algorithm>

namespace goakt::node {

namespace {

using cluster::MoveOutcome;
using cluster::MoveProgress;

constexpr std::chrono::seconds kPlanTimeout{30};
constexpr std::chrono::milliseconds kPlanRetryInterval{200};
// A longer list is attached as a file.
constexpr std::size_t kOutcomesInResult = 1'000;

Status take_steps(Operation& operation, cluster::PlacementService& placement, const MoveWork& work,
                  MoveProgress& progress) {
  using Kind = MoveProgress::Step::Kind;
  Clock& clock = SystemClock::instance();
  const TimePoint deadline = clock.now() + work.limits.deadline;
  TimePoint last_step = clock.now();
  while (!operation.is_cancelled()) {
    const MoveProgress::Step step = progress.next(clock.now());
    if (step.kind == Kind::done) break;
    if (step.kind == Kind::plan) {
      auto plan = work.plan(progress);
      if (!plan) {
        if (clock.now() >= std::min(deadline, last_step + kPlanTimeout))
          return unexpected(std::move(plan).error().while_doing("planning"));
        operation.wait_for_cancel(kPlanRetryInterval);
        continue;
      }
      progress.set_plan(*plan, clock.now());
      operation.set_total(progress.total());
      operation.set_phase("moving-actors");
    } else if (const auto left =
                   std::chrono::ceil<std::chrono::milliseconds>(deadline - clock.now());
               left.count() <= 0) {
      return fail(ErrorCode::request_timeout,
                  "the deadline has passed before all actors have moved");
    } else if (step.kind == Kind::wait) {
      operation.wait_for_cancel(
          std::min(left, std::chrono::ceil<std::chrono::milliseconds>(step.until - clock.now())));
    } else {
      if (work.may_move) GOAKT_CHECK(work.may_move(progress, step.batch));
      const std::size_t before = progress.moved();
      const auto results = placement.move(step.batch, std::min<Duration>(work.limits.grace, left));
      progress.finish(step.batch, results, clock.now());
      operation.item_done(progress.moved() - before);
    }
    last_step = clock.now();
  }
  return {};
}

void report_outcomes(Operation& operation, const std::vector<MoveOutcome>& outcomes) {
  for (const auto& [kind, move] : outcomes) {
    if (kind == MoveOutcome::Kind::failed)
      operation.item_failed({move.name, "actor", move.problem, move.reason});
    else if (kind != MoveOutcome::Kind::moved)
      operation.item_skipped();
  }
  operation.set_result(cluster::outcomes_json(outcomes, kOutcomesInResult));
  if (outcomes.size() > kOutcomesInResult)
    operation.attach("application/json", cluster::outcomes_json(outcomes, outcomes.size()));
}

}  // namespace

Status run_moves(Operation& operation, cluster::PlacementService& placement, const MoveWork& work) {
  operation.set_phase("planning");
  MoveProgress progress(std::min(work.limits.concurrency, remoting::MoveRequest::kMaxNames));
  Status ended = take_steps(operation, placement, work, progress);
  report_outcomes(operation, progress.outcomes());
  operation.set_phase("");
  return ended;
}

}  // namespace goakt::node
