#include "goakt/node/operations/drainer.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/assert.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/loss_forecast.h"
#include "goakt/cluster/placement/rule_check.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/config/node_keys.h"
#include "goakt/node/operations/ending_schedules.h"
#include "goakt/node/operations/internal/waiting_tells.h"
#include "goakt/node/operations/move_operation.h"
#include "goakt/plugin/kinds.h"
#include "goakt/remote/placement_handler.h"
#include "goakt/remote/stream_refs/drain.h"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <string>
#include <unordered_set>
#include <utility>

namespace goakt::operations {

using cluster::AcceptedLosses;
using cluster::NodeState;

namespace {

// The interval at which a drain looks at counters that cannot notify it.
constexpr std::chrono::milliseconds kDrainPollInterval{5};

// Waits until the eager grains run on other members. The node keeps trying afterwards, and so does
// the coordinator when it has left.
coro::Task<> await_eager_grains(Operation& operation, const Dependencies& deps, unsigned attempts,
                                TimePoint deadline) {
  coro::Strand& strand = coro::Strand::current();
  while (deps.placement.is_handing_over_grains(attempts) && !operation.is_cancelled() &&
         strand.now() < deadline)
    co_await strand.sleep(kDrainPollInterval);
}

// Completes the progress and the result of the moves. The node has had `before` grains.
void report_grains(Operation& operation, const Dependencies& deps, std::size_t before) {
  const GrainAccess grains(deps.system);
  const OperationStatus of_actors = operation.status();
  const std::size_t active = grains.count();
  const auto unplaced = deps.placement.unplaced_grains();
  const std::size_t deactivated = before - std::min(before, active + unplaced.size());
  operation.set_total(of_actors.total + before);
  operation.item_done(deactivated);
  operation.add_result({{"grains", deactivated}});
  if (operation.is_cancelled()) return;
  for (const auto& [grain, reason] : unplaced)
    operation.item_failed(
        {grain, "grain", Problem::no_eligible_node, "it runs on no node yet: " + reason});
  for (const GrainKindMetric& kind : grains.metrics())
    if (kind.active != 0)
      operation.item_failed(
          {kind.kind, "grain", problem_of(ErrorCode::request_timeout),
           "grains of this kind that are still active: " + std::to_string(kind.active)});
}

// The last step of a drain. `tells` is the number of those that still depend on the node, which is
// also in the result.
coro::Task<Status> deliver_tells(Operation& operation, const Dependencies& deps, TimePoint deadline,
                                 std::uint64_t& tells) {
  if (!operation.is_cancelled()) stream_refs::drain_endpoints(deps.system);
  const auto report = [&](std::uint64_t waiting) {
    if (std::exchange(tells, waiting) != waiting) operation.add_result({{"waitingTells", waiting}});
  };
  const std::function<bool(std::uint64_t)> keep_waiting = [&](std::uint64_t waiting) {
    report(waiting);
    return !operation.is_cancelled() && deps.clock.now() < deadline;
  };
  operation.set_phase("delivering-tells");
  const std::uint64_t left = co_await await_waiting_tells(deps, keep_waiting);
  report(left);
  operation.set_phase("");
  if (left == 0) co_return Status();
  co_return unexpected(
      Error(ErrorCode::request_timeout, "the actors have moved, but " + std::to_string(left) +
                                            " tells would be lost if the node stopped now")
          .with_hint("drain the node again; goaktctl cluster check names full mailboxes"));
}

// Returns true if a plan or a move was refused because of its losses.
bool has_refused_loss(const OperationStatus& status, const Status& ended) {
  return (!ended && ended.error().is(ErrorCode::invalid_argument)) ||
         std::ranges::any_of(status.failures, [](const OperationFailure& failure) {
           return failure.code == problem_of(ErrorCode::invalid_argument);
         });
}

std::uint64_t count_replayable_letters(const ActorSystem& system) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      system.dead_letters({.limit = SIZE_MAX}),
      [](const DeadLetter& letter) { return check_replayable(letter).has_value(); }));
}

// The function is the application's, and an exception in a coroutine would end the process.
Status call_on_leave(const Dependencies& deps) {
  try {
    if (deps.on_leave) deps.on_leave();
    return {};
  } catch (const std::exception& error) {
    return fail(ErrorCode::internal, error.what());
  }
}

}  // namespace

OrProblem<void> Drainer::check_idle() const {
  return runner_.strand().access([this] { return check_no_drain(); });
}

OrProblem<void> Drainer::check_no_drain() const {
  if (has_decided_to_leave_ || is_shutting_down_)
    return problem(Problem::wrong_state, state_.name() + " is leaving the cluster");
  if (operation_ && !operation_->has_finished())
    return problem(Problem::drain_in_progress,
                   state_.name() + " is being drained by " + operation_->id(),
                   "wait for the operation, or end it: goaktctl drain --cancel " + state_.name());
  return {};
}

// -- Plans

OrProblem<void> Drainer::check_survivors() const {
  const cluster::ClusterView view = deps_.view.get();
  const auto active =
      static_cast<std::size_t>(std::ranges::count_if(view.peers(), cluster::is_active));
  const auto quorum =
      static_cast<std::size_t>(deps_.settings().get(config::kClusterMinimumPeersQuorum));
  if (active >= quorum) return {};
  return problem(Problem::no_eligible_node,
                 active == 0 ? "no other member is active"
                             : "the number of active members would be " + std::to_string(active) +
                                   "; cluster.minimum-peers-quorum is " + std::to_string(quorum),
                 "add or uncordon a member first, or add --force");
}

std::vector<cluster::PlacedActor> Drainer::local_actors() const {
  const bool relocates = deps_.settings().get(config::kSystemRelocation);
  std::vector<cluster::PlacedActor> actors;
  for (const Pid& actor : deps_.system.actors()) {
    // Children move with their parent.
    if (const Pid parent = actor.parent(); !parent || !parent.is_system()) continue;
    const std::string kind = actor.kind();
    actors.push_back(
        {.name = actor.name(),
         .kind = kind,
         .node = deps_.view.self_id(),
         .role = LocalActors::role_of(actor),
         .is_relocatable = relocates && actor.is_relocatable() && deps_.kinds.find(kind) != nullptr,
         .is_singleton = actor.is_singleton()});
  }
  std::ranges::sort(actors, {}, &cluster::PlacedActor::name);
  return actors;
}

std::size_t Drainer::count_movable_actors() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(local_actors(), &cluster::PlacedActor::is_relocatable));
}

cluster::Plan Drainer::forecast_stop(cluster::LossReport earlier) const {
  cluster::Inventory inventory{.actors = local_actors(),
                               .own_grains = deps_.placement.own_grains()};
  const LocalActors actors(deps_.system);
  for (const cluster::PlacedActor& actor : inventory.actors)
    inventory.trees.emplace(actor.name, remote::summarize_tree(actors.find({}, actor.name)));
  cluster::Plan plan{.losses = std::move(earlier)};
  cluster::forecast_stop(plan, inventory, cluster::StoredActors::of(deps_.system).names());
  return plan;
}

cluster::MoveJob Drainer::job_for(const DrainRequest& request) const {
  cluster::Vacate wish{.member = deps_.view.self_id(),
                       .reason = "their node is drained",
                       .to = request.to,
                       .moves_pinned = request.is_forced,
                       .moves_singletons = request.leaves,
                       .may_break_rules = request.is_forced};
  if (request.to.empty())
    for (const auto& load : deps_.placement.own_grains()) wish.grain_kinds.push_back(load.kind);
  const auto take_inventory = [this, request](const cluster::MoveProgress& progress) {
    return deps_.placement.take_inventory(progress.remaining(moving_by_name(request)));
  };
  const auto may_lose_children = [this, request](const std::string& name) {
    if (!request.is_forced || request.limits.accepted != AcceptedLosses::all) return false;
    // If the tree stays on a node that stops, the database keeps its snapshots.
    const Pid actor = request.leaves ? LocalActors(deps_.system).find({}, name) : Pid();
    return !actor || !cluster::StoredActors::of(deps_.system).saves_snapshots(actor);
  };
  return {.wishes = {std::move(wish)},
          .take_inventory = take_inventory,
          .limits = request.limits,
          .is_drain = true,
          .may_lose_children = may_lose_children};
}

std::vector<cluster::PlacedActor> Drainer::moving_by_name(const DrainRequest& request) const {
  std::vector<cluster::PlacedActor> moving = local_actors();
  if (request.to.empty()) return moving;
  const GrainAccess grains(deps_.system);
  std::unordered_set<GrainId> seen;
  GrainAccess::Page page;
  do {
    page = grains.scan(page.next, 1'000);
    for (const Pid& grain : page.grains)
      if (const auto id = GrainId::from_text(grain.path()); id && seen.insert(*id).second)
        moving.emplace_back(cluster::placed_grain(*id, grains)).node = deps_.view.self_id();
  } while (page.next != 0);
  return moving;
}

OrProblem<void> Drainer::check_grains(const cluster::PlacementRules& rules) const {
  const cluster::ClusterView view = deps_.view.get();
  for (const auto& [target, node] : rules.pins)
    if (GrainId::from_text(target) && cluster::is_named(view.self(), node))
      return problem(Problem::wrong_state, target + " cannot move: it is pinned to its node",
                     "unpin it, or add --force");
  return cluster::check_drain_of_grains(view.self().id, cluster::hosts_of(view), rules);
}

coro::Task<Result<cluster::Plan>> Drainer::forecast(const DrainRequest& request) const {
  if (request.moves_actors) {
    auto planning = cluster::make_plan(deps_.placement, job_for(request));
    co_return co_await planning;
  }
  co_return forecast_stop();
}

OrProblem<cluster::Plan> Drainer::plan(const DrainRequest& request) {
  if (auto idle = check_idle(); !idle) return tl::unexpected(idle.error());
  const auto make_plan = [&] {
    cluster::Plan made = *coro::block_on([&] { return forecast(request); });
    made.losses.add(cluster::LossReport::Item{.kind = cluster::LossReport::Kind::dead_letters,
                                              .count = count_replayable_letters(deps_.system)});
    return made;
  };
  if (request.is_forced || !request.moves_actors) return make_plan();
  if (auto enough = check_survivors(); !enough) return tl::unexpected(enough.error());
  if (const auto rules = deps_.rules.read(); !rules) return problem(rules.error());
  cluster::Plan plan = make_plan();
  for (const cluster::PlannedMove& actor : plan.blocked)
    if (actor.stay != cluster::StayReason::no_target)
      return problem(actor.problem, actor.name + " cannot move: " + actor.reason,
                     "see goaktctl placement explain " + actor.name + ", or add --force");
  if (auto placed = check_grains(*deps_.rules.cached()); !placed) return problem(placed.error());
  return plan;
}

// -- The drain

OrProblem<OperationPtr> Drainer::start(DrainRequest request) {
  return runner_.strand().access([&]() -> OrProblem<OperationPtr> {
    if (const auto idle = check_no_drain(); !idle) return problem(idle.error());
    return begin(std::move(request));
  });
}

OrProblem<OperationPtr> Drainer::begin(DrainRequest request) {
  const OperationRequest description{
      request.moves_actors ? "node.drain" : "node.leave", state_.name(), request.cause.by,
      request.cause.request_id,
      std::chrono::ceil<std::chrono::milliseconds>(request.limits.deadline)};
  const auto work = [this, request = std::move(request)](Operation& operation) {
    return run(operation, request);
  };
  has_completed_ = false;
  auto started = runner_.start(description, work);
  if (started) operation_ = *started;
  return started;
}

coro::Task<> Drainer::await_starting_actors(Duration limit, std::stop_token stop) const {
  coro::Strand& strand = coro::Strand::current();
  const TimePoint deadline = time_after(strand.now(), limit);
  while (deps_.placement.is_starting_actors() && deps_.system.is_running() &&
         !stop.stop_requested() && strand.now() < deadline)
    co_await strand.sleep(kDrainPollInterval);
}

coro::Task<Status> Drainer::drain(Operation& operation, const DrainRequest& request,
                                  cluster::LossReport& losses) {
  // Actors that were accepted before the cordon belong to the plan.
  coro::Strand& strand = coro::Strand::current();
  const TimePoint began = strand.now();
  co_await await_starting_actors(request.limits.grace, operation.stop_token());
  const GrainAccess grains(deps_.system);
  const std::size_t active_grains = request.to.empty() ? grains.count() : 0;
  cluster::MoveJob job = job_for(request);
  job.limits.deadline -= strand.now() - began;
  const auto has_left = [this](const std::string& name) {
    if (const auto id = GrainId::from_text(name)) return !GrainAccess(deps_.system).find(*id);
    return !LocalActors(deps_.system).find({}, name);
  };
  std::uint64_t tells = 0;
  const auto finish = [&] {
    return deliver_tells(operation, deps_, time_after(began, request.limits.deadline), tells);
  };
  const auto stored_instead = [this] {
    const cluster::ClusterView view = deps_.view.get();
    const bool do_all_stop =
        is_shutting_down_ && std::ranges::none_of(view.peers(), cluster::is_in_service);
    return do_all_stop ? cluster::StoredActors::of(deps_.system).names()
                       : std::unordered_set<std::string>();
  };
  auto moving = run_moves(operation, deps_.placement, std::move(job),
                          {has_left, finish, &losses, stored_instead});
  Status ended = co_await moving;
  const unsigned attempts = request.is_forced ? 1 : cluster::MoveProgress::kAttempts;
  co_await await_eager_grains(operation, deps_, attempts,
                              time_after(began, request.limits.deadline));
  if (active_grains != 0 || !deps_.placement.unplaced_grains().empty())
    report_grains(operation, deps_, active_grains);
  log_end(operation, ended, tells);
  co_return std::move(ended);
}

void Drainer::log_end(const Operation& operation, const Status& ended, std::uint64_t tells) const {
  const OperationStatus status = operation.status();
  for (const OperationFailure& failure : status.failures)
    deps_.log.warn("an actor could not be moved",
                   {{"actor", failure.id}, {"reason", failure.detail}});
  if (tells != 0) {
    deps_.log.warn("the drain has ended before all tells were delivered",
                   {{"moved", status.done}, {"tells", tells}});
  } else if (ended && status.failed == 0 && !operation.is_cancelled()) {
    deps_.log.info("drain finished", {{"moved", status.done}, {"skipped", status.skipped}});
  } else {
    const char* const why =
        operation.is_cancelled() ? "it has timed out or was cancelled" : "moves have failed";
    const std::string reason = ended ? why : ended.error().message();
    deps_.log.warn(
        "the drain has ended before all actors have moved",
        {{"moved", status.done}, {"remaining", count_movable_actors()}, {"reason", reason}});
  }
}

coro::Task<Status> Drainer::run(Operation& operation, const DrainRequest& request) {
  const bool is_shutdown = is_shutting_down_;
  const AcceptedLosses accepted = request.limits.accepted;
  const bool requires_lossless = accepted == AcceptedLosses::none;
  if (accepted != AcceptedLosses::all) {
    GOAKT_CO_TRY(const cluster::Plan planned, co_await forecast(request));
    GOAKT_CO_CHECK(cluster::check_losses(planned, accepted));
  }
  const NodeState before = state_.get();
  const bool had_cordon_rule = state_.has_cordon_rule();
  if (request.moves_actors) {
    co_await state_.enter(NodeState::draining, request.cause);
    // Of two members that begin at the same time, at least one now knows of the other.
    const OrProblem<void> enough = check_survivors();
    if (!enough && !request.is_forced) {
      co_await state_.enter(before, request.cause);
      co_return fail(ErrorCode::cluster_quorum, enough.error().detail());
    }
  }
  Status ended;
  cluster::LossReport losses;
  if (request.moves_actors) ended = co_await drain(operation, request, losses);
  if (requires_lossless && ended && operation.status().failed == 0 && !operation.is_cancelled()) {
    // The code of this node may have spawned actors or activated grains since the last plan.
    ended = forecast_stop().losses.check_lossless();
  }
  if (Json result; describe_ending_schedules(deps_.system, result) != 0)
    operation.add_result(std::move(result));

  const bool is_complete = ended && operation.status().failed == 0;
  const bool may_abandon_actors =
      request.is_forced && (accepted == AcceptedLosses::all ||
                            (!requires_lossless && !has_refused_loss(operation.status(), ended)));
  const bool leaves = request.leaves && (is_complete || may_abandon_actors);
  const bool is_committed = (is_complete || leaves) && operation.commit();
  has_completed_ = is_complete && is_committed;
  // A shutdown stops the node whatever becomes of its drain.
  if ((is_committed && leaves) || is_shutdown) {
    losses = forecast_stop(std::move(losses)).losses;
    report_losses(operation, losses);
  }
  if (!losses.empty())
    deps_.log.info("the drain could not keep everything", {{"losses", losses.describe()}});
  if (is_shutdown && ended && losses.concerns_state()) ended = failure_of_lossy_stop();
  if (request.after == AfterDrain::previous_state && !leaves) {
    // The rule of a cordon may have been added or removed meanwhile.
    const bool follows_rule =
        before == NodeState::active || (before == NodeState::cordoned && had_cordon_rule);
    const NodeState by_rule = state_.has_cordon_rule() ? NodeState::cordoned : NodeState::active;
    const NodeState after = follows_rule ? by_rule : before;
    co_await state_.enter(after, request.cause);
  } else if (!is_committed) {
    const bool is_released =
        request.after == AfterDrain::drained_or_active && !state_.has_cordon_rule();
    const NodeState after = is_released ? NodeState::active : NodeState::cordoned;
    co_await state_.enter(after, request.cause);
  } else if (!leaves) {
    co_await state_.enter(NodeState::drained, request.cause);
  } else {
    co_await state_.enter(NodeState::leaving, request.cause);
    has_decided_to_leave_ = true;
    if (!is_shutting_down_) GOAKT_CO_CHECK(call_on_leave(deps_));
  }
  co_return std::move(ended);
}

// -- The drain of a shutdown

void Drainer::cancel() {
  if (operation_) deps_.operations.cancel(*operation_);
}

coro::Task<> Drainer::end() {
  if (is_shutting_down_ || !operation_) co_return;
  cancel();
  co_await runner_.join(operation_);
}

coro::Task<> Drainer::begin_shutdown() {
  is_shutting_down_ = true;
  cancel();
  if (operation_) co_await runner_.join(operation_);
}

coro::Task<bool> Drainer::drain_for_shutdown(const Cause& cause,
                                             const cluster::MoveLimits& limits) {
  GOAKT_ASSERT(is_shutting_down_);
  const auto started = begin({.cause = cause, .limits = limits, .leaves = true, .is_forced = true});
  if (!started) {
    deps_.log.warn("the node stops without a drain", {{"error", started.error().detail()}});
    co_return false;
  }
  runner_.strand().after(limits.deadline, [this] { cancel(); });
  co_await runner_.join(operation_);
  co_return has_completed_;
}

}  // namespace goakt::operations
