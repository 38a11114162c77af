#include "goakt/node/operations/schedule_moves.h"

#include "goakt/actor/timers/schedule_access.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/placement_handler.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goakt::operations {

namespace {

constexpr std::chrono::seconds kAdoptionTimeout{10};
constexpr std::size_t kSchedulesListed = 1'000;
constexpr std::size_t kSchedulesLogged = 100;

struct SchedulePlan {
  std::vector<ScheduleMove> moves;
  // In the order in which they are tried. The oldest is first, because a rolling update restarts it
  // last.
  std::vector<cluster::Host> members = {};
};

// Returns an empty text if the schedule can move.
const char* reason_to_stay(const ScheduleOrigin& schedule, bool has_members,
                           const std::vector<cluster::PlacedActor>& actors) {
  if (!schedule.is_by_operator) return "the application has created it on this node";
  if (!has_members) return "no other goaktd member can take it";
  if (!schedule.is_portable) return "its target is not a top-level actor of this cluster";
  const auto actor =
      std::ranges::lower_bound(actors, schedule.target, {}, &cluster::PlacedActor::name);
  if (actor != actors.end() && actor->name == schedule.target && !actor->is_relocatable &&
      !actor->is_singleton)
    return "its target is not relocatable";
  return "";
}

SchedulePlan plan_schedules(const std::vector<ScheduleOrigin>& schedules,
                            std::vector<cluster::Host> members,
                            const std::vector<cluster::PlacedActor>& actors) {
  SchedulePlan plan{{}, std::move(members)};
  for (const ScheduleOrigin& schedule : schedules) {
    ScheduleMove move{schedule.reference, schedule.target, schedule.is_by_operator};
    move.reason = reason_to_stay(schedule, !plan.members.empty(), actors);
    if (move.reason.empty()) move.to = plan.members.front().name();
    plan.moves.push_back(std::move(move));
  }
  return plan;
}

coro::Task<SchedulePlan> plan_schedules(const Dependencies& deps, const ScheduleScope& scope) {
  const std::vector<ScheduleOrigin> schedules = ScheduleAccess(deps.system).origins();
  if (std::ranges::none_of(schedules, &ScheduleOrigin::is_by_operator))
    co_return plan_schedules(schedules, {}, {});
  std::vector<cluster::Host> members = co_await deps.placement.query_loads();
  std::erase_if(members, [&](const cluster::Host& member) {
    return !member.is_goaktd || member.id() == deps.id ||
           (!scope.to.empty() && std::ranges::count(scope.to, member.id()) == 0);
  });
  co_return plan_schedules(schedules, std::move(members), scope.local_actors());
}

// Returns true if the member may have executed a request that has failed like this.
bool is_outcome_unknown(const Error& error) {
  return error.is(ErrorCode::request_timeout) || error.is(ErrorCode::connection_lost) ||
         error.is(ErrorCode::invalid_response);
}

// Errors: those of ScheduleAccess and of remoting; unless the outcome is unknown, the schedule then
// continues here. If that is impossible, as when its reference has been reused: dead.
coro::Task<Status> hand_over_schedule(const Dependencies& deps, const std::string& reference,
                                      const cluster::Host& member) {
  const ScheduleAccess schedules(deps.system);
  const HostPort address = parse_host_port(member.status.remoting.text()).value_or(HostPort());
  const TimePoint began = deps.clock.now();
  GOAKT_CO_TRY(ScheduleSnapshot snapshot, schedules.take(reference));
  auto response = deps.client.call(address, remote::AdoptSchedule{snapshot}, kAdoptionTimeout)
                      .on(coro::Strand::current());
  Status adopted = co_await response;
  if (adopted || is_outcome_unknown(adopted.error())) co_return std::move(adopted);
  if (!snapshot.info.paused) snapshot.info.due_in -= deps.clock.now() - began;
  if (const Status kept = schedules.adopt(snapshot); !kept)
    co_return fail(ErrorCode::dead, kept.error().message());
  co_return std::move(adopted);
}

// Sets the outcome in `move`, and removes the members that fail. Returns false if the schedule has
// ended since the plan.
coro::Task<bool> move_schedule(const Dependencies& deps, ScheduleMove& move,
                               std::vector<cluster::Host>& members) {
  move.reason = "all members that could take it have failed";
  move.failure = Problem::no_eligible_node;
  for (auto member = members.begin(); member != members.end();) {
    const std::string name = member->name();
    const Status moved = co_await hand_over_schedule(deps, move.reference, *member);
    if (moved) {
      move = {move.reference, move.target, move.is_by_operator, name};
      co_return true;
    }
    const Error& error = moved.error();
    if (error.is(ErrorCode::schedule_reference_not_found)) co_return false;
    move.failure = problem_of(error.code());
    if (error.is(ErrorCode::schedule_already_exists)) {
      move.reason = name + " has another schedule with this reference; cancel one of them";
      ++member;
    } else if (error.is(ErrorCode::invalid_message)) {
      move.reason = "its message cannot be sent to " + name + ": " + error.message();
      ++member;
    } else if (error.is(ErrorCode::dead)) {
      move.reason = name + " has not taken it, and it could not continue here: " + error.message();
      break;
    } else if (is_outcome_unknown(error)) {
      move.reason = "it was sent to " + name + ", which has not responded; create it again if " +
                    "goaktctl schedule list does not show it";
      members.erase(member);
      break;
    } else {
      move.reason = name + " has not taken it: " + error.message();
      member = members.erase(member);
    }
  }
  co_return true;
}

}  // namespace

coro::Task<Result<std::vector<ScheduleMove>>> plan_schedule_moves(const Dependencies& deps,
                                                                  const ScheduleScope& scope) {
  SchedulePlan plan = co_await plan_schedules(deps, scope);
  co_return std::move(plan.moves);
}

std::vector<ScheduleMove> staying_schedules(const ActorSystem& system) {
  return plan_schedules(ScheduleAccess(system).origins(), {}, {}).moves;
}

coro::Task<std::vector<ScheduleMove>> move_schedules(const Dependencies& deps,
                                                     const ScheduleScope& scope,
                                                     std::stop_token stop) {
  SchedulePlan plan = co_await plan_schedules(deps, scope);
  std::vector<ScheduleMove> outcomes;
  for (ScheduleMove& move : plan.moves) {
    bool exists = true;
    if (!std::exchange(move.to, {}).empty()) {
      if (stop.stop_requested())
        move.reason = "the hand-over has timed out or was cancelled";
      else
        exists = co_await move_schedule(deps, move, plan.members);
    }
    if (exists) outcomes.push_back(std::move(move));
  }
  co_return std::move(outcomes);
}

void describe_schedule_moves(std::vector<ScheduleMove> moves, Json& document) {
  if (moves.empty()) return;
  // What needs attention comes first, so that it is not cut off.
  std::ranges::stable_sort(moves, {}, [](const ScheduleMove& move) {
    return std::pair(move.reason.empty(), !move.is_by_operator);
  });
  const std::size_t listed = std::min(moves.size(), kSchedulesListed);
  Json items = Json::array();
  for (std::size_t i = 0; i < listed; ++i) {
    Json item;
    item.set("ref", moves[i].reference).set("target", moves[i].target);
    if (moves[i].reason.empty())
      item.set("to", moves[i].to);
    else
      item.set("reason", moves[i].reason);
    items.push_back(std::move(item));
  }
  document.set("schedules", std::move(items)).set("schedulesTruncated", moves.size() - listed);
}

void log_ending_schedules(const std::vector<ScheduleMove>& moves, const Logger& log) {
  // An application usually creates its schedules again when it starts, so they are no warning.
  for (const bool by_operator : {true, false}) {
    const LogLevel level = by_operator ? LogLevel::warn : LogLevel::info;
    std::size_t count = 0;
    for (const ScheduleMove& move : moves)
      if (move.is_by_operator == by_operator && !move.reason.empty() && ++count <= kSchedulesLogged)
        log.log(level, "a schedule ends with this node",
                {{"schedule", move.reference}, {"target", move.target}, {"reason", move.reason}});
    if (count > kSchedulesLogged)
      log.log(level, "further schedules end with this node", {{"count", count - kSchedulesLogged}});
  }
}

}  // namespace goakt::operations
