#include "goakt/cluster/placement/io/plan_executor.h"

#include "goakt/base/async/cancellation.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/loss_forecast.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::chrono::seconds kPlanTimeout{30};
constexpr std::chrono::milliseconds kPlanRetryInterval{200};
// Between the rounds of deactivations. The number of active grains cannot notify anyone.
constexpr std::chrono::milliseconds kDeactivationInterval{5};
// For a grain's post_stop and its last commit.
constexpr std::chrono::seconds kGrainStopTimeout{10};
constexpr std::chrono::milliseconds kBusyGrainsDelay{100};

// Transfers a named grain, and returns the `arrival` of PlanObserver::on_offered. The target may
// refuse the grain or lose the claim against a caller, and the source reports only that it has
// left.
coro::Task<Result<std::optional<MemberId>>> offer_named_grain(const PlacementService& placement,
                                                              GrainTransfer planned,
                                                              std::stop_token stop) {
  GOAKT_CO_TRY(const std::uint64_t moved, co_await placement.transfer(planned, stop));
  if (moved == 0) co_return std::nullopt;
  auto lookup = placement.find_actors(planned.request.names.front());
  const Result<std::vector<PlacedActor>> found = co_await lookup;
  co_return std::optional(found && !found->empty() ? found->front().node : MemberId());
}

// Returns the batches by their targets.
std::map<MemberId, std::deque<MoveBatch>> batches_of_starts(const Plan& plan, const StartJob& job) {
  std::map<MemberId, std::deque<MoveBatch>> queues;
  // By target and group: the last batch, and its size in bytes.
  std::map<std::pair<MemberId, std::string>, std::pair<MoveBatch*, std::size_t>> filling;
  const std::size_t max_bytes = std::min(job.max_bytes, StartJob::kMaxBatchBytes);
  for (const PlannedMove& start : plan.starts) {
    const StartJob::Item item = job.describe(start.name);
    auto& [batch, bytes] = filling[std::pair(start.to, item.group)];
    bytes += item.bytes;
    if (batch == nullptr || batch->names.size() == StartJob::kMaxBatch || bytes > max_bytes) {
      batch = &queues[start.to].emplace_back();
      batch->to = start.to;
      batch->overrides_cordon = start.overrides_cordon;
      bytes = item.bytes;
    }
    batch->names.push_back(start.name);
  }
  return queues;
}

coro::Task<> notify_after(coro::Task<> task, std::shared_ptr<coro::Notification> ended) {
  co_await task;
  ended->set();
}

class PlanExecutor {
 public:
  PlanExecutor(PlacementService& placement, const MoveJob& job, PlanObserver& observer,
               std::stop_token stop, LossReport earlier)
      : placement_(placement),
        job_(job),
        observer_(observer),
        stop_(std::move(stop)),
        losses_(std::move(earlier)) {}

  coro::Task<Execution> run() {
    Execution execution;
    execution.status = co_await follow_plans();
    // Only the last plan has counted the grains after all moves by name.
    if (execution.status && !stop_.stop_requested())
      execution.status = co_await transfer_all(execution.grains);
    execution.actors = progress_.outcomes();
    for (const MoveOutcome& outcome : execution.actors)
      if (outcome.kind == MoveOutcome::Kind::moved)
        for (const LossReport::Item& item : outcome.move.unreported) losses_.add(item);
    execution.losses = std::move(losses_);
    co_return std::move(execution);
  }

 private:
  coro::Task<Status> follow_plans() {
    for (TimePoint last_step = strand_.now(); !stop_.stop_requested();) {
      auto planning = make_plan(placement_, job_, &progress_);
      Result<Plan> planned = co_await planning;
      if (!planned) {
        if (strand_.now() >= std::min(deadline_, last_step + kPlanTimeout))
          co_return unexpected(std::move(planned).error().while_doing("planning"));
        co_await coro::sleep_unless_stopped(stop_, kPlanRetryInterval);
        continue;
      }
      plan_ = *std::move(planned);
      if (job_.starts) co_return co_await start_all();
      GOAKT_CO_CHECK(check_losses(plan_, job_.limits.accepted));
      const bool has_deactivated = co_await deactivate();
      // That takes time, after which the targets of the moves may be out of date.
      if (has_deactivated) continue;
      const std::vector<MoveBatch> batches = progress_.set_plan(plan_, strand_.now());
      co_await observer_.on_moves(plan_, progress_.total());
      if (batches.empty() && !progress_.retry_at()) break;
      if (batches.empty() && !stop_.stop_requested()) {
        GOAKT_CO_CHECK(check_deadline());
        const Duration pause = std::min(*progress_.retry_at(), deadline_) - strand_.now();
        if (pause > Duration::zero()) co_await coro::sleep_unless_stopped(stop_, pause);
      }
      GOAKT_CO_CHECK(co_await move_all(batches));
      // The figures of another inventory would not show these moves yet.
      if (job_.wishes.shed) break;
      last_step = strand_.now();
    }
    co_return Status();
  }

  Status check_deadline() const {
    if (strand_.now() < deadline_) return {};
    return fail(ErrorCode::request_timeout, "the deadline has passed before all actors have moved");
  }

  coro::Task<Status> start_all() {
    if (stop_.stop_requested()) co_return fail(ErrorCode::request_canceled);
    observer_.on_starts(plan_);
    auto queues = batches_of_starts(plan_, *job_.starts);
    std::vector<coro::Pending<Status>> lanes;
    for (auto& [target, queue] : queues)
      for (std::size_t i = 0; i < StartJob::kParallelBatches; ++i)
        lanes.push_back(strand_.spawn(start_in_turn(queue)));
    Status status;
    for (auto& lane : lanes)
      if (Status ended = co_await lane; !ended) status = std::move(ended);
    co_return std::move(status);
  }

  // A pre_start may hang, and must not keep the other actors down.
  coro::Task<Status> start_in_turn(std::deque<MoveBatch>& queue) {
    while (!queue.empty()) {
      if (stop_.stop_requested()) co_return fail(ErrorCode::request_canceled);
      MoveBatch batch = std::move(queue.front());
      queue.pop_front();
      const auto ended = std::make_shared<coro::Notification>(strand_);
      strand_.start(notify_after(job_.starts->send(std::move(batch)), ended));
      co_await ended->wait_for(kSlowStartTime);
    }
    co_return Status();
  }

  // Each kind has one turn, because a grain that does not end must not keep the actors from moving.
  // Returns false if there is no new kind.
  coro::Task<bool> deactivate() {
    std::set<std::string> kinds;
    for (const Deactivation& step : plan_.deactivations)
      if (deactivated_.insert(step.kind).second) kinds.insert(step.kind);
    if (kinds.empty()) co_return false;
    observer_.on_deactivations(plan_);
    TimePoint limit = deadline_;
    for (std::uint64_t fewest = UINT64_MAX; !stop_.stop_requested();) {
      std::uint64_t active = 0;
      for (const wire::GrainLoad& load : placement_.own_grains())
        if (kinds.contains(load.kind)) active += load.active;
      if (active < fewest) {
        fewest = active;
        limit = std::min(deadline_, strand_.now() + job_.limits.grace + kGrainStopTimeout);
      }
      if (active == 0 || strand_.now() >= limit) break;
      for (const std::string& kind : kinds) placement_.evacuate_some(kind, job_.limits.grace);
      co_await strand_.sleep(kDeactivationInterval);
    }
    const std::vector<wire::GrainLoad> left = placement_.own_grains();
    for (const Deactivation& step : plan_.deactivations) {
      const auto load = std::ranges::find(left, step.kind, &wire::GrainLoad::kind);
      const std::uint64_t active = load == left.end() ? 0 : std::min(load->active, step.count);
      if (kinds.contains(step.kind))
        add_deactivated(step.kind, step.count - active, step.state, losses_);
    }
    co_return true;
  }

  // Waits until the rate and the job allow a batch of that size.
  coro::Task<Status> admit(std::uint64_t count) {
    if (strand_.now() < next_batch_at_)
      co_await coro::sleep_unless_stopped(stop_, next_batch_at_ - strand_.now());
    if (stop_.stop_requested()) co_return fail(ErrorCode::request_canceled);
    if (const auto rate = static_cast<Duration::rep>(job_.limits.rate); rate != 0)
      next_batch_at_ = strand_.now() +
                       Duration(std::chrono::seconds(1)) * static_cast<Duration::rep>(count) / rate;
    if (!job_.may_move) co_return Status();
    co_return co_await job_.may_move(progress_.moved() + transferred_ + count);
  }

  coro::Task<Status> move_all(const std::vector<MoveBatch>& batches) {
    for (MoveBatch batch : batches) {
      if (stop_.stop_requested()) break;
      for (const std::string& name : batch.names)
        if (job_.may_lose_children && progress_.is_last_resort(name) &&
            job_.may_lose_children(name))
          batch.may_lose_children.insert(name);
      GOAKT_CO_CHECK(check_deadline());
      const Duration left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ - strand_.now());
      GOAKT_CO_CHECK(co_await admit(batch.names.size()));
      const auto moved = co_await placement_.move(batch, std::min(job_.limits.grace, left), stop_,
                                                  job_.limits.accepted);
      const std::vector<Status> results = statuses_of(moved);
      const bool is_plan_valid = progress_.finish(batch, results, strand_.now());
      note_losses(batch, moved);
      co_await observer_.on_moved(batch, results);
      if (job_.limits.accepted == AcceptedLosses::none && !losses_.check_lossless())
        co_return fail(ErrorCode::invalid_argument,
                       "it had to be lossless, but has lost " + losses_.describe());
      if (!is_plan_valid) break;
    }
    co_return Status();
  }

  void note_losses(const MoveBatch& batch, const std::vector<MoveResult>& results) {
    for (std::size_t i = 0; i < results.size(); ++i) {
      const std::string& name = batch.names[i];
      const auto& [status, losses] = results[i];
      if (status) {
        for (const Loss& loss : losses) losses_.add(loss);
      } else if (job_.limits.accepted != AcceptedLosses::all &&
                 status.error().is(ErrorCode::invalid_argument)) {
        // Another attempt would only pause the actor again.
        progress_.give_up(name);
      }
    }
  }

  coro::Task<Status> transfer_all(std::vector<TransferOutcome>& outcomes) {
    if (plan_.transfers.empty() && plan_.staying_grains.empty()) co_return Status();
    observer_.on_transfers(plan_);
    for (const GrainTransfer& staying : plan_.staying_grains) outcomes.push_back({staying});
    for (const GrainTransfer& planned : plan_.transfers) outcomes.push_back({planned});
    std::vector<TransferOutcome*> named;
    for (TransferOutcome& outcome : std::span(outcomes).last(plan_.transfers.size())) {
      if (outcome.transfer.request.names.empty()) {
        GOAKT_CO_CHECK(co_await transfer(outcome));
        continue;
      }
      named.push_back(&outcome);
      if (named.size() < job_.limits.concurrency) continue;
      GOAKT_CO_CHECK(co_await transfer_named(named));
      named.clear();
    }
    if (!named.empty()) GOAKT_CO_CHECK(co_await transfer_named(named));
    co_return Status();
  }

  // At the same time, because each of these grains waits for a turn on a saturated node.
  coro::Task<Status> transfer_named(const std::vector<TransferOutcome*>& batch) {
    GOAKT_CO_CHECK(co_await admit(batch.size()));
    std::vector<coro::Pending<Result<std::optional<MemberId>>>> responses;
    for (const TransferOutcome* outcome : batch)
      responses.push_back(strand_.spawn(offer_named_grain(placement_, outcome->transfer, stop_)));
    for (std::size_t i = 0; i < batch.size(); ++i) {
      auto& response = responses[i];
      Result<std::optional<MemberId>> offered = co_await response;
      const std::optional<MemberId> arrival = offered ? *offered : std::nullopt;
      TransferOutcome& outcome = *batch[i];
      if (!offered)
        note_failure(outcome, offered.error());
      else if (arrival)
        note_moved(outcome, 1);
      else
        outcome.transfer.reason = "it has timers or other pending work, or is no longer active";
      observer_.on_offered(outcome.transfer, arrival);
      if (arrival && !arrival->empty()) outcome.transfer.request.target = arrival->text();
    }
    if (stop_.stop_requested()) co_return fail(ErrorCode::request_canceled);
    co_return Status();
  }

  void note_failure(TransferOutcome& outcome, const Error& error) const {
    outcome.failure = problem_of(error.code());
    outcome.transfer.reason =
        "moving from " + placement_.name_of(outcome.transfer.from.id) + ": " + error.message();
  }

  void note_moved(TransferOutcome& outcome, std::uint64_t grains) {
    outcome.moved += grains;
    transferred_ += grains;
    add_deactivated(outcome.transfer.request.kind, grains, outcome.transfer.state, losses_);
    observer_.on_transferred(grains);
  }

  // Fails only if the whole job ends.
  coro::Task<Status> transfer(TransferOutcome& outcome) {
    GrainTransfer& planned = outcome.transfer;
    for (int fruitless = 0; outcome.moved < planned.request.count;) {
      if (fruitless == MoveProgress::kAttempts) {
        planned.reason =
            "the remaining grains are busy, have timers or other pending work, or are no longer "
            "active";
        break;
      }
      if (fruitless != 0) co_await strand_.sleep(fruitless * kBusyGrainsDelay);
      GrainTransfer batch = planned;
      batch.request.count =
          std::min<std::uint64_t>(planned.request.count - outcome.moved, job_.limits.concurrency);
      GOAKT_CO_CHECK(co_await admit(batch.request.count));
      const Result<std::uint64_t> moved = co_await placement_.transfer(batch, stop_);
      if (!moved && stop_.stop_requested()) co_return fail(ErrorCode::request_canceled);
      if (!moved) {
        note_failure(outcome, moved.error());
        break;
      }
      note_moved(outcome, *moved);
      fruitless = *moved == 0 ? fruitless + 1 : 0;
    }
    co_return Status();
  }

  PlacementService& placement_;
  const MoveJob& job_;
  PlanObserver& observer_;
  const std::stop_token stop_;
  LossReport losses_;
  coro::Strand& strand_ = coro::Strand::current();
  const TimePoint deadline_ = strand_.now() + job_.limits.deadline;

  Plan plan_;  // the latest
  MoveProgress progress_{std::min(job_.limits.concurrency, remote::MoveRequest::kMaxNames),
                         std::bind_front(&PlacementService::name_of, &placement_)};
  std::set<std::string> deactivated_;  // kinds
  std::uint64_t transferred_ = 0;
  TimePoint next_batch_at_ = TimePoint::min();
};

}  // namespace

coro::Task<Result<Inventory>> describe_actors(const PlacementService& placement,
                                              Inventory inventory) {
  std::map<MemberId, std::vector<std::string>> names;
  for (const PlacedActor& actor : inventory.actors)
    if (!actor.is_grain && !actor.node.empty() && !inventory.trees.contains(actor.name))
      names[actor.node].push_back(actor.name);
  auto described = co_await placement.describe_trees(names);
  inventory.trees.merge(described);
  for (PlacedActor& actor : inventory.actors)
    if (const auto tree = inventory.trees.find(actor.name); tree != inventory.trees.end())
      add_tree(actor, tree->second);
  co_return std::move(inventory);
}

coro::Task<Result<Plan>> make_plan(const PlacementService& placement, MoveJob job,
                                   const MoveProgress* progress) {
  const MoveProgress none(1);
  if (progress == nullptr) progress = &none;
  GOAKT_CO_TRY(Inventory inventory, co_await job.take_inventory(*progress));
  if (job.wishes.balance) job.wishes.balance->options.max_moves -= progress->moved();
  auto describing = describe_actors(placement, std::move(inventory));
  GOAKT_CO_TRY(inventory, co_await describing);
  const auto rules = job.proposed_rules ? job.proposed_rules : placement.rules();
  Plan planned = plan(job.wishes, *rules, inventory);
  forecast_losses(planned, inventory, job.is_drain);
  co_return std::move(planned);
}

coro::Task<Execution> execute(PlacementService& placement, const MoveJob& job,
                              PlanObserver& observer, std::stop_token stop, LossReport earlier) {
  PlanExecutor executor(placement, job, observer, std::move(stop), std::move(earlier));
  co_return co_await executor.run();
}

}  // namespace goakt::cluster
