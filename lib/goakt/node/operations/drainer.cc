#include "goakt/node/operations/drainer.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/reload.h"
#include "goakt/node/operations/internal/waiting_tells.h"
#include "goakt/plugin/kinds.h"
#include "goakt/remote/stream_refs/drain.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::operations {

using cluster::NodeState;

namespace {

// Grains need no plan: their next message activates them on another node. One that does not end
// must not keep the actors from moving.
void deactivate_grains(Operation& operation, const Parts& parts, const MoveLimits& limits) {
  // For post_stop and the last commit.
  constexpr std::chrono::seconds kStopTimeout{10};
  const GrainAccess grains(parts.system);
  auto& clock = SystemClock::instance();
  const TimePoint deadline = clock.now() + limits.deadline;
  operation.set_phase("deactivating-grains");
  TimePoint last_progress;
  for (std::size_t fewest = SIZE_MAX; !operation.is_cancelled();) {
    const std::size_t active = grains.count();
    const TimePoint now = clock.now();
    if (active < fewest) {
      fewest = active;
      last_progress = now;
    }
    if (active == 0 || now >= std::min(deadline, last_progress + limits.grace + kStopTimeout))
      return;
    parts.placement.evacuate_some_grains(limits.grace);
    clock.sleep_for(std::chrono::milliseconds(5));
  }
}

// Completes the progress and the result of the moves. The node has had `before` grains.
void report_grains(Operation& operation, const GrainAccess& grains, std::size_t before) {
  const OperationStatus of_actors = operation.status();
  const std::size_t deactivated = before - std::min(before, grains.count());
  operation.set_total(of_actors.total + before);
  operation.item_done(deactivated);
  Json result = Json::parse(of_actors.result).value_or(Json::object());
  operation.set_result(result.set("grains", deactivated).dump());
  if (operation.is_cancelled()) return;
  for (const GrainKindMetric& kind : grains.metrics())
    if (kind.active != 0)
      operation.item_failed(
          {kind.kind, "grain", problem_of(ErrorCode::request_timeout),
           "grains of this kind that are still active: " + std::to_string(kind.active)});
}

// Completes the result of the operation.
void report_schedules(Operation& operation, std::vector<ScheduleMove> moves) {
  if (moves.empty()) return;
  for (const ScheduleMove& move : moves)
    if (move.failure)
      operation.item_failed({move.reference, "schedule", *move.failure, move.reason});
  Json result = Json::parse(operation.status().result).value_or(Json::object());
  describe_schedule_moves(std::move(moves), result);
  operation.set_result(result.dump());
}

// Returns the number of tells that still depend on the node, which is also in the result.
std::uint64_t deliver_tells(Operation& operation, const Parts& parts, TimePoint deadline) {
  std::uint64_t reported = 0;
  const auto report = [&](std::uint64_t waiting) {
    if (std::exchange(reported, waiting) == waiting) return;
    Json result = Json::parse(operation.status().result).value_or(Json::object());
    operation.set_result(result.set("waitingTells", waiting).dump());
  };
  operation.set_phase("delivering-tells");
  const std::uint64_t left = await_waiting_tells(parts, [&](std::uint64_t waiting) {
    report(waiting);
    return !operation.is_cancelled() && SystemClock::instance().now() < deadline;
  });
  report(left);
  operation.set_phase("");
  return left;
}

}  // namespace

OrRefusal<> Drainer::check_idle() const {
  MutexLock lock(mutex_);
  return check_idle_locked();
}

OrRefusal<> Drainer::check_idle_locked() const {
  if (has_decided_to_leave_ || is_shutting_down_)
    return refuse(Problem::wrong_state, parts_.membership.name() + " is leaving the cluster");
  if (operation_ && !operation_->has_finished())
    return refuse(
        Problem::drain_in_progress,
        parts_.membership.name() + " is being drained by " + operation_->id(),
        "wait for the operation, or end it: goaktctl drain --cancel " + parts_.membership.name());
  return {};
}

void Drainer::set_state(NodeState state, const Cause& cause) {
  if (parts_.placement.states()->own().state == state) return;
  const WallTime now = SystemClock::instance().wall();
  parts_.placement.states()->change_own([&](cluster::MemberStatus& status) {
    if (status.state == NodeState::active || !cause.reason.empty()) {
      status.reason = cause.reason;
      status.by = cause.by;
      status.since = now.time_since_epoch().count();
    }
    status.state = state;
  });
  const std::string word(to_string(state));
  parts_.on_state(word);
  parts_.log.info("node state changed",
                  {{"state", word}, {"by", cause.by}, {"reason", cause.reason}});
}

OrRefusal<> Drainer::cordon(const Cause& cause) {
  {
    MutexLock lock(mutex_);
    if (auto idle = check_idle_locked(); !idle) return idle;
    if (parts_.placement.accepts_actors()) set_state(NodeState::cordoned, cause);
  }
  parts_.placement.announce();
  return {};
}

OrRefusal<> Drainer::uncordon(const Cause& cause) {
  {
    MutexLock lock(mutex_);
    if (auto idle = check_idle_locked(); !idle) return idle;
    set_state(NodeState::active, cause);
  }
  parts_.placement.announce();
  return {};
}

std::size_t Drainer::count_active_others() const {
  return static_cast<std::size_t>(std::ranges::count(parts_.placement.others(), NodeState::active,
                                                     &cluster::MemberStatus::state));
}

OrRefusal<> Drainer::check_survivors() const {
  const std::size_t active = count_active_others();
  const std::size_t quorum = parts_.membership.quorum();
  if (active >= quorum) return {};
  return refuse(Problem::no_eligible_node,
                active == 0 ? "no other member is active"
                            : "the number of active members would be " + std::to_string(active) +
                                  "; cluster.minimum-peers-quorum is " + std::to_string(quorum),
                "add or uncordon a member first, or use goaktctl drain --force");
}

std::vector<cluster::PlacedActor> Drainer::local_actors() const {
  const bool relocates = parts_.configuration.settings().get(config::kSystemRelocation);
  const std::string id = parts_.membership.id();
  std::vector<cluster::PlacedActor> actors;
  for (const Pid& actor : parts_.system.actors()) {
    // Children stop with their parent, which creates them again.
    if (const Pid parent = actor.parent(); !parent || !parent.is_system()) continue;
    const std::string kind = actor.kind();
    actors.push_back({.name = actor.name(),
                      .kind = kind,
                      .node = id,
                      .role = LocalActors::role_of(actor),
                      .is_relocatable =
                          relocates && actor.is_relocatable() && parts_.kinds.find(kind) != nullptr,
                      .is_singleton = actor.is_singleton()});
  }
  std::ranges::sort(actors, {}, &cluster::PlacedActor::name);
  return actors;
}

ScheduleScope Drainer::schedule_scope(std::vector<std::string> to) const {
  return {std::move(to), [this] { return local_actors(); }};
}

std::vector<ScheduleMove> Drainer::plan_schedules(const DrainRequest& request) const {
  return plan_schedule_moves(parts_, schedule_scope(request.to));
}

std::size_t Drainer::count_movable_actors() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(local_actors(), [](const cluster::PlacedActor& actor) {
        return actor.is_relocatable && !actor.is_singleton;
      }));
}

cluster::MovePlan Drainer::plan_for(const std::vector<cluster::PlacedActor>& actors,
                                    const DrainRequest& request) const {
  if (actors.empty()) return {};
  return cluster::plan_evacuation(actors, parts_.placement.query_loads(), *parts_.rules.cached(),
                                  {.to = request.to,
                                   .moves_pinned = request.is_forced,
                                   .moves_singletons = request.leaves,
                                   .may_break_rules = request.leaves && request.is_forced});
}

OrRefusal<cluster::MovePlan> Drainer::plan(const DrainRequest& request) {
  if (auto idle = check_idle(); !idle) return tl::unexpected(idle.error());
  if (!request.moves_actors) return cluster::MovePlan();
  if (request.is_forced) return plan_for(local_actors(), request);
  if (auto enough = check_survivors(); !enough) return tl::unexpected(enough.error());
  GOAKT_CHECK(parts_.rules.read());
  cluster::MovePlan plan = plan_for(local_actors(), request);
  for (const cluster::PlannedMove& actor : plan.blocked)
    if (actor.problem == Problem::kind_not_registered)
      return refuse(
          actor.problem, actor.name + " cannot move: " + actor.reason,
          "start a member that has the kind, or move the other actors: goaktctl drain --force");
  return plan;
}

OrRefusal<OperationPtr> Drainer::start(DrainRequest request) {
  MutexLock lock(mutex_);
  if (auto idle = check_idle_locked(); !idle) return tl::unexpected(idle.error());
  GOAKT_TRY(OperationPtr operation, start_locked(std::move(request)));
  return operation;
}

Result<OperationPtr> Drainer::start_locked(DrainRequest request) {
  const OperationRequest description{
      request.moves_actors ? "node.drain" : "node.leave", parts_.membership.name(),
      request.cause.by, request.cause.request_id,
      std::chrono::ceil<std::chrono::milliseconds>(request.limits.deadline)};
  const auto work = [this, request = std::move(request)](Operation& operation) {
    return run(operation, request);
  };
  GOAKT_TRY(operation_, parts_.operations.start(description, work));
  return operation_;
}

Status Drainer::drain(Operation& operation, const DrainRequest& request) {
  // Actors that were accepted before the cordon belong to the plan.
  auto& clock = SystemClock::instance();
  const TimePoint began = clock.now();
  while (parts_.placement.is_starting_actors() && !operation.is_cancelled() &&
         clock.now() - began < request.limits.grace)
    clock.sleep_for(std::chrono::milliseconds(5));
  const GrainAccess grains(parts_.system);
  const std::size_t active_grains = grains.count();
  MoveLimits limits = request.limits;
  if (active_grains != 0) {
    deactivate_grains(operation, parts_, limits);
    limits.deadline -= clock.now() - began;
  }
  const auto make_plan = [&](const cluster::MoveProgress& progress) {
    return plan_for(progress.remaining(local_actors()), request);
  };
  const auto has_left = [this](const std::string& name) {
    return !LocalActors(parts_.system).find({}, name);
  };
  std::uint64_t tells = 0;
  const auto finish = [&]() -> Status {
    if (!operation.is_cancelled()) stream_refs::drain_endpoints(parts_.system);
    tells = deliver_tells(operation, parts_, time_after(began, request.limits.deadline));
    if (tells == 0) return {};
    return unexpected(
        Error(ErrorCode::request_timeout, "the actors have moved, but " + std::to_string(tells) +
                                              " tells would be lost if the node stopped now")
            .with_hint("drain the node again; goaktctl cluster check names full mailboxes"));
  };
  Status ended =
      run_moves(operation, parts_.placement,
                {.plan = make_plan, .limits = limits, .has_left = has_left, .finish = finish});
  if (active_grains != 0) report_grains(operation, grains, active_grains);
  const OperationStatus status = operation.status();
  for (const OperationFailure& failure : status.failures)
    parts_.log.warn("an actor could not be moved",
                    {{"actor", failure.id}, {"reason", failure.detail}});
  if (tells != 0) {
    parts_.log.warn("the drain has ended before all tells were delivered",
                    {{"moved", status.done}, {"tells", tells}});
  } else if (ended && status.failed == 0 && !operation.is_cancelled()) {
    parts_.log.info("drain finished", {{"moved", status.done}, {"skipped", status.skipped}});
  } else {
    const char* const why =
        operation.is_cancelled() ? "it has timed out or was cancelled" : "moves have failed";
    warn_of_remaining_actors(status, ended ? why : ended.error().message());
  }
  return ended;
}

void Drainer::warn_of_remaining_actors(const OperationStatus& status,
                                       const std::string& reason) const {
  parts_.log.warn(
      "the drain has ended before all actors have moved",
      {{"moved", status.done}, {"remaining", count_movable_actors()}, {"reason", reason}});
}

Status Drainer::run(Operation& operation, const DrainRequest& request) {
  const auto enter = [&](NodeState state) {
    set_state(state, request.cause);
    parts_.placement.announce();
  };
  if (request.moves_actors) {
    const NodeState before = parts_.placement.states()->own().state;
    enter(NodeState::draining);
    // Of two members that begin at the same time, at least one now knows of the other.
    if (const auto enough = check_survivors(); !enough && !request.is_forced) {
      enter(before);
      return fail(ErrorCode::cluster_quorum, enough.error().detail);
    }
  }
  // They move first, so that the drain waits for the last messages that they have sent from here.
  operation.set_phase("moving-schedules");
  std::vector<ScheduleMove> schedules =
      move_schedules(parts_, schedule_scope(request.to), [&] { return operation.is_cancelled(); });
  operation.set_phase("");
  Status ended = request.moves_actors ? drain(operation, request) : Status();
  report_schedules(operation, std::move(schedules));

  const bool is_complete = ended && operation.status().failed == 0;
  const bool leaves = request.leaves && (is_complete || request.is_forced);
  if (!(is_complete || leaves) || !operation.commit()) {
    enter(request.keeps_cordoned ? NodeState::cordoned : NodeState::active);
  } else if (!leaves) {
    enter(NodeState::drained);
  } else {
    enter(NodeState::leaving);
    MutexLock lock(mutex_);
    has_decided_to_leave_ = true;
    if (parts_.on_leave && !is_shutting_down_) parts_.on_leave();
  }
  return ended;
}

bool Drainer::has_decided_to_leave() const {
  MutexLock lock(mutex_);
  return has_decided_to_leave_;
}

void Drainer::drain_for_shutdown(const Cause& cause) {
  const config::Settings settings = parts_.configuration.settings();
  if (!settings.get(config::kShutdownDrain) || !parts_.system.is_running() ||
      parts_.membership.size() == 1)
    return;
  if (LocalActors(parts_.system).are_actors_paused() || !parts_.membership.has_quorum() ||
      count_active_others() == 0) {
    if (parts_.system.num_actors() != 0)
      parts_.log.warn("the node stops without a drain, because no member can take its actors now",
                      {{"remaining", count_movable_actors()}});
    return;
  }
  const MoveLimits limits{.grace = settings.get(config::kShutdownActorGrace),
                          .deadline = settings.get(config::kShutdownDrainTimeout)};
  const bool has_succeeded = run_forced_drain(cause, limits);
  // If all other members stop too, there was no place for the actors.
  is_drain_incomplete_ =
      !has_succeeded && count_active_others() != 0 && count_movable_actors() != 0;
}

bool Drainer::run_forced_drain(const Cause& cause, const MoveLimits& limits) {
  MutexLock lock(mutex_);
  if (is_hurried_) return false;
  const auto operation =
      start_locked({.cause = cause, .limits = limits, .leaves = true, .is_forced = true});
  lock.unlock();
  if (!operation) {
    parts_.log.log(LogLevel::warn, "the node stops without a drain", operation.error());
    return false;
  }
  (*operation)->wait(limits.deadline);
  parts_.operations.abort(**operation);
  const OperationStatus status = (*operation)->status();
  if (!status.started) warn_of_remaining_actors(status, "it has timed out before it began");
  return status.state == OperationState::succeeded;
}

// For those that no drain has moved. The node is leaving, so it gets no further ones.
void Drainer::hand_over_last_schedules() {
  const auto is_hurried = [this] {
    MutexLock lock(mutex_);
    return is_hurried_;
  };
  log_ending_schedules(move_schedules(parts_, schedule_scope({}), is_hurried), parts_.log);
}

void Drainer::shut_down() {
  MutexLock lock(mutex_);
  if (std::exchange(is_shutting_down_, true)) return;
  shutdown_began_ = SystemClock::instance().now();
  const OperationPtr replaced = has_decided_to_leave_ ? nullptr : operation_;
  lock.unlock();
  if (replaced) parts_.operations.abort(*replaced);

  const Cause cause{.by = "shutdown"};
  const bool was_requested = has_decided_to_leave();
  const GrainAccess grains(parts_.system);
  const bool had_grains = grains.count() != 0;
  if (!was_requested) drain_for_shutdown(cause);
  // Other members send to the former grains of this node until it has forwarded a message of
  // theirs.
  const bool has_drained_grains = had_grains && grains.count() == 0;
  set_state(NodeState::leaving, cause);
  parts_.placement.announce();
  hand_over_last_schedules();

  // Clients need time to finish their requests, and to fetch the result of the operation.
  const Duration linger = parts_.configuration.settings().get(config::kShutdownLinger);
  lock.lock();
  if (was_requested || has_drained_grains || parts_.placement.is_forwarding())
    hurried_.wait_for(lock, linger, [this]() GOAKT_REQUIRES(mutex_) { return is_hurried_; });
}

void Drainer::finish_forwarding() {
  const bool is_quiet = parts_.mover.close(cluster::kForwardingTimeout);
  const Duration timeout = parts_.configuration.settings().get(config::kShutdownDrainTimeout);
  const std::uint64_t tells = await_waiting_tells(parts_, [&](std::uint64_t) {
    const bool is_running = parts_.system.is_running();
    MutexLock lock(mutex_);
    return is_running && !is_hurried_ && SystemClock::instance().now() - shutdown_began_ < timeout;
  });
  if (tells != 0) {
    parts_.log.warn("the node stops before all tells were delivered; they may be lost",
                    {{"tells", tells}});
    if (parts_.membership.size() != 1) is_drain_incomplete_ = true;
  } else if (!is_quiet && !parts_.mover.close(2 * cluster::kForwardingQuietPeriod)) {
    parts_.log.warn(
        "this node still forwards messages to actors that have moved; some may be lost");
  }
  MutexLock lock(mutex_);
  is_hurried_ = true;  // nothing is left to skip
}

bool Drainer::hurry() {
  MutexLock lock(mutex_);
  if (std::exchange(is_hurried_, true)) return false;
  if (operation_) parts_.operations.cancel(*operation_);
  hurried_.notify_all();
  return true;
}

}  // namespace goakt::operations
