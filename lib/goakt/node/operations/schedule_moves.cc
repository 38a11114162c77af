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

SchedulePlan plan_schedules(const Parts& parts, const ScheduleScope& scope) {
  const std::vector<ScheduleOrigin> schedules = ScheduleAccess(parts.system).origins();
  if (std::ranges::none_of(schedules, &ScheduleOrigin::is_by_operator))
    return plan_schedules(schedules, {}, {});
  std::vector<cluster::Host> members = parts.placement.query_loads();
  std::erase_if(members, [&](const cluster::Host& member) {
    return !member.is_goaktd || member.id() == parts.membership.id() ||
           (!scope.to.empty() && std::ranges::count(scope.to, member.id()) == 0);
  });
  return plan_schedules(schedules, std::move(members), scope.local_actors());
}

// Returns true if the member may have executed a request that has failed like this.
bool is_outcome_unknown(const Error& error) {
  return error.is(ErrorCode::request_timeout) || error.is(ErrorCode::connection_lost) ||
         error.is(ErrorCode::invalid_response);
}

// Errors: those of ScheduleAccess and of remoting; unless the outcome is unknown, the schedule then
// continues here. If that is impossible, as when its reference has been reused: dead.
Status hand_over_schedule(const Parts& parts, const std::string& reference,
                          const cluster::Host& member) {
  const ScheduleAccess schedules(parts.system);
  const HostPort address = parse_host_port(member.status.remoting.text()).value_or(HostPort());
  const TimePoint began = SystemClock::instance().now();
  GOAKT_TRY(ScheduleSnapshot snapshot, schedules.take(reference));
  Status adopted =
      parts.client.call(address, remote::AdoptSchedule{snapshot}, kAdoptionTimeout).get();
  if (adopted || is_outcome_unknown(adopted.error())) return adopted;
  if (!snapshot.info.paused) snapshot.info.due_in -= SystemClock::instance().now() - began;
  if (const Status kept = schedules.adopt(snapshot); !kept)
    return fail(ErrorCode::dead, kept.error().message());
  return adopted;
}

// Sets the outcome in `move`, and removes the members that fail. Returns false if the schedule has
// ended since the plan.
bool move_schedule(const Parts& parts, ScheduleMove& move, std::vector<cluster::Host>& members) {
  move.reason = "all members that could take it have failed";
  move.failure = Problem::no_eligible_node;
  for (auto member = members.begin(); member != members.end();) {
    const std::string name = member->name();
    const Status moved = hand_over_schedule(parts, move.reference, *member);
    if (moved) {
      move = {move.reference, move.target, move.is_by_operator, name};
      return true;
    }
    const Error& error = moved.error();
    if (error.is(ErrorCode::schedule_reference_not_found)) return false;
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
  return true;
}

}  // namespace

std::vector<ScheduleMove> plan_schedule_moves(const Parts& parts, const ScheduleScope& scope) {
  return plan_schedules(parts, scope).moves;
}

std::vector<ScheduleMove> staying_schedules(const ActorSystem& system) {
  return plan_schedules(ScheduleAccess(system).origins(), {}, {}).moves;
}

std::vector<ScheduleMove> move_schedules(const Parts& parts, const ScheduleScope& scope,
                                         const std::function<bool()>& is_cancelled) {
  SchedulePlan plan = plan_schedules(parts, scope);
  std::vector<ScheduleMove> outcomes;
  for (ScheduleMove& move : plan.moves) {
    if (!std::exchange(move.to, {}).empty()) {
      if (is_cancelled())
        move.reason = "the hand-over has timed out or was cancelled";
      else if (!move_schedule(parts, move, plan.members))
        continue;
    }
    outcomes.push_back(std::move(move));
  }
  return outcomes;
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
