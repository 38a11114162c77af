#include "goakt/node/operations/rebalancer.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/io/known_members.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/reload.h"
#include "goakt/node/operations/move_operation.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace goakt::operations {

using cluster::MemberHealth;
using cluster::PlacementRules;
using cluster::RebalanceClaim;
using cluster::RebalanceOptions;

namespace {

constexpr std::chrono::minutes kJoinRebalanceTimeout{2};
// A GoAkt (Go) leader reports partitions as moving for up to a minute after they have moved.
constexpr std::chrono::seconds kMapSettleTimeout{10};
constexpr std::chrono::milliseconds kBusyGrainsDelay{100};
// An actor with more waiting messages is too busy to be paused for a move.
constexpr std::uint64_t kBusyMailboxDepth = 1'000;
// The number of the only lock.
constexpr std::uint64_t kStartLock = 0;

// While partitions move, a list of the actors may be incomplete.
Status check_map_settled(const dmap::MapService* map) {
  const auto is_moving = [](const auto& partition) { return partition.owners.size() > 1; };
  if (map != nullptr && std::ranges::any_of(map->status().partitions, is_moving))
    return fail(ErrorCode::relocation_in_progress, "partitions of the distributed map are moving");
  return {};
}

// Returns the number of grains that have moved. Errors: those of remoting, and request_canceled.
Result<std::uint64_t> await_hand_over(const Operation& operation, remote::Client& client,
                                      const cluster::MemberStatus& from,
                                      const wire::HandOverGrains& batch) {
  const auto moved = Completion<std::decay_t<decltype(batch)>::Response>::of([&](auto done) {
    client.call(from.remoting, batch, cluster::kHandOverTimeout).then(std::move(done));
  });
  while (!moved->wait_for(cluster::kMoveCancelInterval))
    if (operation.is_cancelled()) return fail(ErrorCode::request_canceled);
  return moved->wait().map([&](std::uint64_t count) { return std::min(count, batch.count); });
}

// Grains are planned only once, so a member that stands still for a moment must not miss its share.
std::vector<cluster::GrainHost> survey_patiently(const Operation& operation, const Parts& parts) {
  constexpr int kSurveys = 5;
  for (int survey = 1;; ++survey) {
    const auto expected = std::ranges::count_if(
        cluster::known_members(parts.membership, parts.placement.states().get()),
        cluster::shares_grains);
    std::vector<cluster::GrainHost> hosts = parts.placement.query_grain_loads();
    if (std::ssize(hosts) >= expected || survey == kSurveys || operation.is_cancelled())
      return hosts;
  }
}

Json transfer_json(const cluster::GrainTransfer& transfer, std::uint64_t moved,
                   const cluster::MemberList& members) {
  Json json;
  json.set("kind", transfer.request.kind).set("from", members.name_of(transfer.from.id));
  json.set("to", members.name_of(transfer.request.target)).set("planned", transfer.request.count);
  json.set("moved", moved).set("reason", transfer.reason);
  return json;
}

}  // namespace

Rebalancer::Rebalancer(const Parts& parts, coro::Strand& strand)
    : parts_(parts),
      strand_(strand),
      is_joining_(parts.configuration.settings().get(config::kClusterRebalanceOnJoin)),
      join_deadline_(SystemClock::instance().now() + kJoinRebalanceTimeout) {}

Result<cluster::MovePlan> Rebalancer::plan(const RebalanceOptions& options) const {
  GOAKT_TRY(const PlacementRules rules, parts_.rules.read());
  GOAKT_TRY(auto actors, parts_.placement.find_actors());
  const std::vector<cluster::Host> hosts = parts_.placement.query_loads();
  cluster::MovePlan ideal = cluster::plan_rebalance(actors, hosts, rules, options);
  if (ideal.moves.empty()) return ideal;

  GOAKT_TRY(const auto spared,
            parts_.placement.find_exempt(actors, hosts, {options.min_age_ms, kBusyMailboxDepth}));
  for (cluster::PlacedActor& actor : actors)
    if (spared.contains(actor.name)) actor.is_relocatable = false;
  cluster::MovePlan plan = cluster::plan_rebalance(actors, hosts, rules, options);
  for (const cluster::PlannedMove& move : ideal.moves)
    if (spared.contains(move.name) && plan.moves.size() + plan.staying.size() < ideal.moves.size())
      plan.staying.push_back({move.name, move.from, {}, "it is younger than --min-age, or busy"});
  return plan;
}

cluster::GrainPlan Rebalancer::plan_grains(RebalanceOptions options, std::uint64_t actors) const {
  options.max_moves -= std::min(actors, options.max_moves);
  return cluster::plan_grains(parts_.placement.query_grain_loads(), *parts_.rules.cached(),
                              options);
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
  const std::optional<Duration> delay = cluster::standby_delay(
      cluster::known_members(parts_.membership, parts_.placement.states().get()));
  return delay && now >= abandoned_at_ + grace + *delay;
}

std::optional<std::string> Rebalancer::find_draining() const {
  std::vector<cluster::MemberStatus> members = parts_.placement.others();
  members.push_back(parts_.placement.states()->own());
  for (const cluster::MemberStatus& member : members)
    if (member.state == cluster::NodeState::draining) return parts_.membership.name_of(member.id);
  return std::nullopt;
}

OrRefusal<OperationPtr> Rebalancer::start(const RebalanceOptions& options, const std::string& by,
                                          const std::string& request_id) {
  using Started = OrRefusal<OperationPtr>;
  const RebalanceClaim wanted{.by = by, .options = options};
  GOAKT_TRY(Started started, block_on_call<Started>([&](auto done) {
              strand_.serve<Started>(done, [&] { return start_if_idle(wanted, request_id); });
            }));
  return started;
}

coro::Task<Result<OrRefusal<OperationPtr>>> Rebalancer::start_if_idle(RebalanceClaim wanted,
                                                                      std::string request_id) {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  if (is_stopped_) co_return fail(ErrorCode::system_shutting_down);
  if (operation_ && !operation_->has_finished())
    co_return OrRefusal<OperationPtr>(refuse(Problem::wrong_state, "a rebalance is running",
                                             "goaktctl op get --wait " + operation_->id()));
  auto starting = claim_and_start(std::move(wanted), false, std::move(request_id));
  co_return co_await starting;
}

coro::Task<OrRefusal<OperationPtr>> Rebalancer::claim_and_start(RebalanceClaim wanted, bool resumes,
                                                                std::string request_id) {
  if (!parts_.membership.has_quorum()) co_return fail(ErrorCode::cluster_quorum);
  if (const auto name = find_draining())
    co_return refuse(Problem::drain_in_progress, *name + " is being drained",
                     "try again afterwards");
  RebalanceClaim found;
  auto claim = parts_.rules.apply([&](PlacementRules& rules) {
    found = rules.rebalance;
    rules.rebalance = {parts_.membership.id(), parts_.birthdate.time_since_epoch().count(),
                       wanted.by, wanted.options};
    if (resumes) return found == wanted;
    return is_own(found) || health_of_owner(found) == MemberHealth::gone;
  });
  Result<bool> is_claimed = co_await claim;
  if (!is_claimed) co_return unexpected(std::move(is_claimed).error());
  if (!*is_claimed)
    co_return refuse(Problem::wrong_state,
                     "a rebalance is running on " + parts_.membership.name_of(found.owner),
                     "goaktctl op list --running --node " + parts_.membership.name_of(found.owner));
  const auto work = [this, options = wanted.options](Operation& operation) {
    return run(operation, options);
  };
  auto started =
      parts_.operations.start({"placement.rebalance", "cluster", wanted.by, request_id}, work);
  if (!started) co_return unexpected(std::move(started).error());
  operation_ = *std::move(started);
  co_return OperationPtr(operation_);
}

Status Rebalancer::renew_claim(std::uint64_t remaining_moves) {
  if (const auto name = find_draining())
    return fail(ErrorCode::request_canceled, "the drain of " + *name + " has ended the rebalance");
  const auto renewed = parts_.rules.update([&](PlacementRules& rules) {
    rules.rebalance.options.max_moves = remaining_moves;
    return is_own(rules.rebalance);
  });
  // A failure of the store is no reason to end: moves are safe without the claim.
  if (renewed.value_or(true)) return {};
  return fail(ErrorCode::request_canceled, "another member has taken over the rebalance");
}

cluster::SharedRules::Change Rebalancer::release_of_claim() const {
  return [this](PlacementRules& rules) { return is_own(std::exchange(rules.rebalance, {})); };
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
  if (ended && !operation.is_cancelled()) ended = move_grains(operation, options);
  // After a failure, tick() tries again.
  static_cast<void>(parts_.rules.update(release_of_claim()));
  is_joining_ = false;
  return ended;
}

Status Rebalancer::move_grains(Operation& operation, const RebalanceOptions& options) {
  const OperationStatus of_actors = operation.status();
  RebalanceOptions rest = options;
  rest.max_moves -= std::min(of_actors.done, rest.max_moves);
  const cluster::GrainPlan plan =
      cluster::plan_grains(survey_patiently(operation, parts_), *parts_.rules.cached(), rest);
  if (plan.moves.empty() && plan.staying.empty()) return {};
  operation.set_phase("moving-grains");
  std::uint64_t total = of_actors.total + plan.total();
  Json transfers = Json::array();
  for (const cluster::GrainTransfer& transfer : plan.staying) {
    operation.set_total(total += transfer.request.count);
    operation.item_skipped(transfer.request.count);
    transfers.push_back(transfer_json(transfer, 0, parts_.membership));
  }
  operation.set_total(total);

  Status ended;
  std::uint64_t all_moved = 0;
  for (cluster::GrainTransfer transfer : plan.moves) {
    std::uint64_t open = transfer.request.count;
    std::uint64_t failed = 0;
    for (int fruitless = 0; open != 0 && ended && !operation.is_cancelled();) {
      wire::HandOverGrains batch = transfer.request;
      batch.count = std::min<std::uint64_t>(open, options.concurrency);
      ended = renew_claim(options.max_moves - of_actors.done - all_moved - batch.count);
      if (!ended) break;
      const auto moved = await_hand_over(operation, parts_.client, transfer.from, batch);
      if (!moved && !operation.is_cancelled()) {
        transfer.reason = "moving from " + parts_.membership.name_of(transfer.from.id) + ": " +
                          moved.error().message();
        operation.item_failed(
            {batch.kind, "grain", problem_of(moved.error().code()), transfer.reason});
        failed = 1;
      }
      if (!moved) break;
      fruitless = *moved == 0 ? fruitless + 1 : 0;
      if (fruitless == cluster::MoveProgress::kAttempts) {
        transfer.reason =
            "the remaining grains are busy, have timers or other pending work, or are no longer "
            "active";
        break;
      }
      operation.wait_for_cancel(fruitless * kBusyGrainsDelay);
      operation.item_done(*moved);
      open -= *moved;
      all_moved += *moved;
    }
    operation.item_skipped(open - failed);
    transfers.push_back(transfer_json(transfer, transfer.request.count - open, parts_.membership));
  }
  Json result = Json::parse(of_actors.result).value_or(Json::object());
  result.set("grains", all_moved).set("grainMoves", std::move(transfers));
  operation.set_result(result.dump());
  operation.set_phase("");
  return ended;
}

coro::Task<> Rebalancer::tick() {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  if (is_stopped_ || (operation_ && !operation_->has_finished())) co_return;
  if (SystemClock::instance().now() >= join_deadline_) is_joining_ = false;
  const RebalanceClaim claim = parts_.rules.cached()->rebalance;
  // After a refusal, the next call tries again.
  if (is_joining_) {
    // In a rolling update, all actors may have just moved.
    const RebalanceClaim on_join{.by = "cluster.rebalance-on-join", .options = {.min_age_ms = 0}};
    auto starting = claim_and_start(on_join, false, {});
    static_cast<void>(co_await starting);
  } else if (is_own(claim)) {
    auto releasing = parts_.rules.apply(release_of_claim());
    static_cast<void>(co_await releasing);
  } else if (is_turn_to_resume(claim)) {
    auto resuming = claim_and_start(claim, true, {});
    static_cast<void>(co_await resuming);
  }
}

coro::Task<Result<OperationPtr>> Rebalancer::refuse_further() {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  is_stopped_ = true;
  co_return OperationPtr(operation_);
}

void Rebalancer::stop() {
  const auto last = block_on_call<OperationPtr>([this](auto done) {
    strand_.serve<OperationPtr>(done, [this] { return refuse_further(); });
  });
  if (last && *last) parts_.operations.abort(**last);
}

}  // namespace goakt::operations
