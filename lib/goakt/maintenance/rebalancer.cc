#include "goakt/maintenance/rebalancer.h"

#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/known_members.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/survey.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/reload.h"
#include "goakt/dmap/io/map_service.h"
#include "goakt/maintenance/move_operation.h"

#include <algorithm>
#include <utility>

namespace goakt::maintenance {

using cluster::MemberHealth;
using cluster::PlacementRules;
using cluster::RebalanceClaim;
using cluster::RebalanceOptions;

namespace {

constexpr std::chrono::minutes kJoinRebalanceTimeout{2};
// A GoAkt (Go) leader reports partitions as moving for up to a minute after they have moved.
constexpr std::chrono::seconds kMapSettleTimeout{10};
// An actor with more waiting messages is too busy to be paused for a move.
constexpr std::uint64_t kBusyMailboxDepth = 1'000;

// While partitions move, a list of the actors may be incomplete.
Status check_map_settled(const dmap::MapService* map) {
  const auto is_moving = [](const auto& partition) { return partition.owners.size() > 1; };
  if (map != nullptr && std::ranges::any_of(map->status().partitions, is_moving))
    return fail(ErrorCode::relocation_in_progress, "partitions of the distributed map are moving");
  return {};
}

}  // namespace

Rebalancer::Rebalancer(const Parts& parts)
    : parts_(parts),
      is_joining_(parts.configuration.settings().flag("cluster.rebalance-on-join")),
      join_deadline_(SystemClock::instance().now() + kJoinRebalanceTimeout) {}

Result<cluster::MovePlan> Rebalancer::plan(const RebalanceOptions& options) const {
  GOAKT_TRY(const PlacementRules rules, parts_.rules.read());
  GOAKT_TRY(auto actors, parts_.placement.find_actors());
  const std::vector<cluster::Host> hosts = parts_.placement.survey();
  cluster::MovePlan ideal = cluster::plan_rebalance(actors, hosts, rules, options);
  if (ideal.moves.empty()) return ideal;

  GOAKT_TRY(const auto spared,
            parts_.placement.find_spared(actors, hosts, {options.min_age_ms, kBusyMailboxDepth}));
  for (cluster::PlacedActor& actor : actors)
    if (spared.contains(actor.name)) actor.is_relocatable = false;
  cluster::MovePlan plan = cluster::plan_rebalance(actors, hosts, rules, options);
  for (const cluster::PlannedMove& move : ideal.moves)
    if (spared.contains(move.name) && plan.moves.size() + plan.staying.size() < ideal.moves.size())
      plan.staying.push_back({move.name, move.from, {}, "it is younger than --min-age, or busy"});
  return plan;
}

bool Rebalancer::is_own(const RebalanceClaim& claim) const {
  return claim.owner == parts_.membership.id() &&
         WallTime(Duration(claim.birthdate)) == parts_.birthdate;
}

MemberHealth Rebalancer::health_of_owner(const RebalanceClaim& claim) const {
  for (const cluster::MemberInfo& member : parts_.membership.members())
    if (member.id == claim.owner && member.birthdate == WallTime(Duration(claim.birthdate)))
      return member.health;
  return MemberHealth::gone;
}

bool Rebalancer::is_turn_to_resume(const RebalanceClaim& claim) {
  const MemberHealth owner = claim.owner.empty() ? MemberHealth::working : health_of_owner(claim);
  if (owner == MemberHealth::working) {
    abandoned_ = {};
    return false;
  }
  const TimePoint now = SystemClock::instance().now();
  if (std::exchange(abandoned_, claim) != claim) abandoned_at_ = now;
  const Duration grace =
      owner == MemberHealth::gone ? Duration::zero() : cluster::kLostSessionGrace;
  const std::optional<Duration> delay = cluster::duty_delay(
      cluster::known_members(parts_.membership, parts_.placement.states().get()));
  return delay && now >= abandoned_at_ + grace + *delay;
}

std::optional<std::string> Rebalancer::find_draining() const {
  std::vector<cluster::MemberStatus> members = parts_.placement.others();
  members.push_back(parts_.placement.states()->own());
  for (const cluster::MemberStatus& member : members)
    if (member.state == cluster::NodeState::draining) return member.id;
  return std::nullopt;
}

OrRefusal<OperationPtr> Rebalancer::start(const RebalanceOptions& options, const std::string& by,
                                          const std::string& request_id) {
  MutexLock lock(mutex_);
  if (is_stopped_) return fail(ErrorCode::system_shutting_down);
  if (operation_ && !operation_->has_finished())
    return refuse(Problem::wrong_state, "a rebalance is running",
                  "goaktctl op watch " + operation_->id());
  return claim_and_start({.by = by, .options = options}, false, request_id);
}

OrRefusal<OperationPtr> Rebalancer::claim_and_start(const RebalanceClaim& wanted, bool resumes,
                                                    const std::string& request_id) {
  if (!parts_.membership.has_quorum()) return fail(ErrorCode::cluster_quorum);
  if (const auto id = find_draining())
    return refuse(Problem::drain_in_progress, *id + " is being drained", "try again afterwards");
  RebalanceClaim found;
  const auto claim = [&](PlacementRules& rules) {
    found = rules.rebalance;
    rules.rebalance = {parts_.membership.id(), parts_.birthdate.time_since_epoch().count(),
                       wanted.by, wanted.options};
    if (resumes) return found == wanted;
    return is_own(found) || health_of_owner(found) == MemberHealth::gone;
  };
  GOAKT_TRY(const bool is_claimed, parts_.rules.update(claim));
  if (!is_claimed)
    return refuse(Problem::wrong_state, "a rebalance is running on " + found.owner,
                  "goaktctl op list --running --node " + found.owner);
  const auto work = [this, options = wanted.options](Operation& operation) {
    return run(operation, options);
  };
  GOAKT_TRY(operation_, parts_.operations.start(
                            {"placement.rebalance", "cluster", wanted.by, request_id}, work));
  return operation_;
}

Status Rebalancer::renew_claim(std::uint64_t remaining_moves) {
  if (const auto id = find_draining())
    return fail(ErrorCode::request_canceled, "the drain of " + *id + " has ended the rebalance");
  const auto renewed = parts_.rules.update([&](PlacementRules& rules) {
    rules.rebalance.options.max_moves = remaining_moves;
    return is_own(rules.rebalance);
  });
  // A failure of the store is no reason to end: moves are safe without the claim.
  if (renewed.value_or(true)) return {};
  return fail(ErrorCode::request_canceled, "another member has taken over the rebalance");
}

// After a failure, tick() tries again.
void Rebalancer::release_claim() {
  static_cast<void>(parts_.rules.update(
      [this](PlacementRules& rules) { return is_own(std::exchange(rules.rebalance, {})); }));
}

Status Rebalancer::run(Operation& operation, const RebalanceOptions& options) {
  const TimePoint settle_deadline = SystemClock::instance().now() + kMapSettleTimeout;
  MoveWork work;
  work.limits.concurrency = options.concurrency;
  work.plan = [&](const cluster::MoveProgress& progress) -> Result<cluster::MovePlan> {
    if (SystemClock::instance().now() < settle_deadline) GOAKT_CHECK(check_map_settled(parts_.map));
    RebalanceOptions rest = options;
    rest.max_moves -= progress.moved();
    return plan(rest);
  };
  work.may_move = [&](const cluster::MoveProgress& progress, const cluster::MoveBatch& batch) {
    return renew_claim(options.max_moves - progress.moved() - batch.names.size());
  };
  Status ended = run_moves(operation, parts_.placement, work);
  release_claim();
  is_joining_ = false;
  return ended;
}

void Rebalancer::tick() {
  MutexLock lock(mutex_);
  if (is_stopped_ || (operation_ && !operation_->has_finished())) return;
  if (SystemClock::instance().now() >= join_deadline_) is_joining_ = false;
  const RebalanceClaim claim = parts_.rules.cached()->rebalance;
  // In a rolling update, all actors may have just moved.
  const RebalanceClaim on_join{.by = "cluster.rebalance-on-join", .options = {.min_age_ms = 0}};
  // After a refusal, the next call tries again.
  if (is_joining_)
    static_cast<void>(claim_and_start(on_join, false, {}));
  else if (is_own(claim))
    release_claim();
  else if (is_turn_to_resume(claim))
    static_cast<void>(claim_and_start(claim, true, {}));
}

void Rebalancer::stop() {
  MutexLock lock(mutex_);
  is_stopped_ = true;
  if (operation_) parts_.operations.abort(*operation_);
}

}  // namespace goakt::maintenance
