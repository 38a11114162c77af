#include "goakt/node/operations/rebalancer.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/node_keys.h"
#include "goakt/node/operations/move_operation.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace goakt::operations {

using cluster::OwnerState;
using cluster::PlacementRules;
using cluster::RebalanceClaim;
using cluster::RebalanceOptions;

namespace {

constexpr std::chrono::minutes kJoinRebalanceTimeout{2};
// A GoAkt (Go) leader reports partitions as moving for up to a minute after they have moved.
constexpr std::chrono::seconds kMapSettleTimeout{10};
// Grains are planned only once, so a member that stands still for a moment must not miss its share.
constexpr int kGrainLoadQueries = 5;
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

Json transfer_json(const cluster::GrainTransfer& transfer, std::uint64_t moved,
                   const cluster::CurrentView& view) {
  Json json;
  json.set("kind", transfer.request.kind).set("from", view.name_of(transfer.from.id));
  json.set("to", view.names().of(transfer.request.target)).set("planned", transfer.request.count);
  json.set("moved", moved).set("reason", transfer.reason);
  return json;
}

}  // namespace

Rebalancer::Rebalancer(const Dependencies& deps, OperationRunner& runner)
    : deps_(deps),
      runner_(runner),
      is_joining_(deps.settings().get(config::kClusterRebalanceOnJoin)),
      join_deadline_(deps_.clock.now() + kJoinRebalanceTimeout) {}

coro::Task<Result<cluster::MovePlan>> Rebalancer::plan(RebalanceOptions options) const {
  GOAKT_CO_TRY(const PlacementRules rules, co_await deps_.rules.fetch());
  auto finding = deps_.placement.find_actors();
  GOAKT_CO_TRY(auto actors, co_await finding);
  // Pinned grains move by name, like actors. All others move by number, in spread_grains().
  for (const auto& pin : rules.pins) {
    if (!GrainId::from_text(pin.first)) continue;
    auto lookup = deps_.placement.find_actors(pin.first);
    GOAKT_CO_TRY(const auto active, co_await lookup);
    actors.insert(actors.end(), active.begin(), active.end());
  }
  const std::vector<cluster::Host> hosts = co_await deps_.placement.query_targets();
  cluster::MovePlan ideal = cluster::plan_rebalance(actors, hosts, rules, options);
  if (ideal.moves.empty()) co_return std::move(ideal);

  auto asking = deps_.placement.find_exempt(actors, hosts, {options.min_age_ms, kBusyMailboxDepth});
  GOAKT_CO_TRY(const auto exempt, co_await asking);
  for (cluster::PlacedActor& actor : actors)
    if (exempt.contains(actor.name)) actor.is_relocatable = false;
  cluster::MovePlan plan = cluster::plan_rebalance(actors, hosts, rules, options);
  for (const cluster::PlannedMove& move : ideal.moves)
    if (exempt.contains(move.name) && plan.moves.size() + plan.staying.size() < ideal.moves.size())
      plan.staying.push_back({move.name, move.from, {}, "it is younger than --min-age, or busy"});
  co_return std::move(plan);
}

coro::Task<Result<cluster::MovePlan>> Rebalancer::plan_if_settled(RebalanceOptions options,
                                                                  TimePoint deadline) const {
  if (deps_.clock.now() < deadline) GOAKT_CO_CHECK(check_map_settled(deps_.map));
  auto planning = plan(std::move(options));
  co_return co_await planning;
}

coro::Task<Result<cluster::GrainPlan>> Rebalancer::plan_grains(RebalanceOptions options,
                                                               std::uint64_t actors, int queries,
                                                               std::stop_token stop) const {
  options.max_moves -= std::min(actors, options.max_moves);
  for (;;) {
    const cluster::ClusterView view = deps_.view.get();
    const auto expected = std::ranges::count_if(view.members(), cluster::shares_grains);
    const std::vector<cluster::Host> hosts = co_await deps_.placement.query_grain_loads();
    if (std::ssize(hosts) >= expected || --queries == 0 || stop.stop_requested())
      co_return cluster::plan_grains(hosts, *deps_.rules.cached(), options);
  }
}

bool Rebalancer::is_own(const RebalanceClaim& claim) const {
  return claim.owner == deps_.view.self_id() &&
         WallTime(Duration(claim.birthdate)) == deps_.birthdate;
}

coro::Task<Result<OwnerState>> Rebalancer::state_of_owner(const RebalanceClaim& claim) {
  const cluster::ClusterView view = deps_.view.get();
  cluster::NodeSession owner;
  if (const cluster::Member* const member = view.find(claim.owner);
      member != nullptr && member->has_metadata()) {
    owner = {member->address(), claim.birthdate};
    // It announces a session, so the members need not poll the store during a rebalance.
    if (member->is_working() && member->birthdate == WallTime(Duration(claim.birthdate))) {
      owners_ = cluster::Owners();
      co_return OwnerState::alive;
    }
  }
  std::vector<cluster::NodeAddress> present;
  for (const cluster::Member& member : view.present()) present.push_back(member.address());
  const auto store = deps_.placement.store();
  if (!store) co_return fail(ErrorCode::system_shutting_down);
  GOAKT_CO_TRY(const auto sessions, co_await store->list(cluster::kSessionPrefix));
  owners_.update(cluster::sessions_in(sessions), present, deps_.clock.now());
  co_return owners_.state_of(owner);
}

coro::Task<bool> Rebalancer::is_turn_to_resume(const RebalanceClaim& claim) {
  const Result<OwnerState> owner = co_await state_of_owner(claim);
  if (!owner) co_return false;
  if (!cluster::needs_successor(*owner)) {
    abandoned_ = {};
    co_return false;
  }
  const TimePoint now = deps_.clock.now();
  if (std::exchange(abandoned_, claim) != claim) abandoned_at_ = now;
  const std::optional<Duration> delay = cluster::standby_delay(deps_.view.get());
  co_return delay.has_value() && now >= abandoned_at_ + *delay;
}

std::optional<std::string> Rebalancer::find_draining() const {
  const cluster::ClusterView view = deps_.view.get();
  for (const cluster::Member& peer : view.peers())
    if (peer.status.state == cluster::NodeState::draining) return peer.name;
  if (view.self().status.state == cluster::NodeState::draining) return view.self().name;
  return std::nullopt;
}

OrProblem<OperationPtr> Rebalancer::start(const RebalanceOptions& options, const std::string& by,
                                          const std::string& request_id) {
  return runner_.block_on(start_if_idle({.by = by, .options = options}, request_id));
}

coro::Task<OrProblem<OperationPtr>> Rebalancer::start_if_idle(RebalanceClaim wanted,
                                                              std::string request_id) {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  if (is_stopped_) co_return problem(Error(ErrorCode::system_shutting_down));
  if (operation_ && !operation_->has_finished())
    co_return problem(Problem::wrong_state, "a rebalance is running",
                      "goaktctl op get --wait " + operation_->id());
  auto starting = claim_and_start(std::move(wanted), false, std::move(request_id));
  co_return co_await starting;
}

coro::Task<OrProblem<OperationPtr>> Rebalancer::claim_and_start(RebalanceClaim wanted, bool resumes,
                                                                std::string request_id) {
  if (!deps_.view.get().has_quorum()) co_return problem(Error(ErrorCode::cluster_quorum));
  if (const auto name = find_draining())
    co_return problem(Problem::drain_in_progress, *name + " is being drained",
                      "try again afterwards");
  const RebalanceClaim known = deps_.rules.cached()->rebalance;
  Result<OwnerState> owner = OwnerState::gone;
  if (!resumes && !known.owner.empty()) owner = co_await state_of_owner(known);
  if (!owner) co_return problem(owner.error());
  RebalanceClaim found;
  auto claim = deps_.rules.apply([&](PlacementRules& rules) {
    found = rules.rebalance;
    rules.rebalance = {deps_.view.self_id(), deps_.birthdate.time_since_epoch().count(), wanted.by,
                       wanted.options};
    if (resumes) return found == wanted;
    return found.owner.empty() || is_own(found) ||
           (found == known && cluster::needs_successor(*owner));
  });
  Result<bool> is_claimed = co_await claim;
  if (!is_claimed) co_return problem(is_claimed.error());
  if (!*is_claimed)
    co_return problem(Problem::wrong_state,
                      "a rebalance is running on " + deps_.view.name_of(found.owner),
                      "goaktctl op list --running --node " + deps_.view.name_of(found.owner));
  const auto work = [this, options = wanted.options](Operation& operation) {
    return run(operation, options);
  };
  auto started = runner_.start({"placement.rebalance", "cluster", wanted.by, request_id}, work);
  if (started) operation_ = *started;
  co_return std::move(started);
}

coro::Task<Status> Rebalancer::renew_claim(std::uint64_t remaining_moves) {
  if (const auto name = find_draining())
    co_return fail(ErrorCode::request_canceled,
                   "the drain of " + *name + " has ended the rebalance");
  auto renewal = deps_.rules.apply([&](PlacementRules& rules) {
    rules.rebalance.options.max_moves = remaining_moves;
    return is_own(rules.rebalance);
  });
  const Result<bool> is_renewed = co_await renewal;
  // A failure of the store is no reason to end: moves are safe without the claim.
  if (is_renewed.value_or(true)) co_return Status();
  co_return fail(ErrorCode::request_canceled, "another member has taken over the rebalance");
}

cluster::SharedRules::Change Rebalancer::release_of_claim() const {
  return [this](PlacementRules& rules) { return is_own(std::exchange(rules.rebalance, {})); };
}

coro::Task<Status> Rebalancer::run(Operation& operation, const RebalanceOptions& options) {
  const TimePoint settle_deadline = deps_.clock.now() + kMapSettleTimeout;
  MoveWork work;
  work.limits.concurrency = options.concurrency;
  work.plan = [&](const cluster::MoveProgress& progress) {
    RebalanceOptions rest = options;
    rest.max_moves -= progress.moved();
    return plan_if_settled(rest, settle_deadline);
  };
  work.may_move = [&](const cluster::MoveProgress& progress, const cluster::MoveBatch& batch) {
    return renew_claim(options.max_moves - progress.moved() - batch.names.size());
  };
  Status ended = co_await run_moves(operation, deps_.placement, work);
  if (ended && !operation.is_cancelled()) ended = co_await spread_grains(operation, options);
  // After a failure, tick() tries again.
  auto releasing = deps_.rules.apply(release_of_claim());
  static_cast<void>(co_await releasing);
  is_joining_ = false;
  co_return std::move(ended);
}

coro::Task<Status> Rebalancer::spread_grains(Operation& operation,
                                             const RebalanceOptions& options) {
  const OperationStatus of_actors = operation.status();
  auto planning = plan_grains(options, of_actors.done, kGrainLoadQueries, operation.stop_token());
  GOAKT_CO_TRY(cluster::GrainPlan plan, co_await planning);
  if (plan.moves.empty() && plan.staying.empty()) co_return Status();
  operation.set_phase("moving-grains");
  std::uint64_t total = of_actors.total + plan.total();
  Json transfers = Json::array();
  for (const cluster::GrainTransfer& transfer : plan.staying) {
    operation.set_total(total += transfer.request.count);
    operation.item_skipped(transfer.request.count);
    transfers.push_back(transfer_json(transfer, 0, deps_.view));
  }
  operation.set_total(total);

  std::uint64_t all_moved = 0;
  const auto may_move = [&](std::uint64_t count) {
    return renew_claim(options.max_moves - of_actors.done - all_moved - count);
  };
  const auto on_moved = [&](std::uint64_t count) {
    all_moved += count;
    operation.item_done(count);
  };
  const cluster::GrainBatches batches{.size = options.concurrency,
                                      .attempts = cluster::MoveProgress::kAttempts,
                                      .may_move = may_move,
                                      .on_moved = on_moved,
                                      .stop = operation.stop_token()};
  Status ended;
  for (cluster::GrainTransfer& transfer : plan.moves) {
    const std::uint64_t before = all_moved;
    Status sent;
    if (ended) sent = co_await cluster::transfer_grains(deps_.client, transfer, batches);
    std::uint64_t skipped = transfer.request.count - (all_moved - before);
    if (!sent && sent.error().is(ErrorCode::request_canceled)) {
      ended = std::move(sent);
    } else if (!sent) {
      transfer.reason =
          "moving from " + deps_.view.name_of(transfer.from.id) + ": " + sent.error().message();
      operation.item_failed(
          {transfer.request.kind, "grain", problem_of(sent.error().code()), transfer.reason});
      --skipped;
    } else if (ended && skipped != 0) {
      transfer.reason =
          "the remaining grains are busy, have timers or other pending work, or are no longer "
          "active";
    }
    operation.item_skipped(skipped);
    transfers.push_back(transfer_json(transfer, all_moved - before, deps_.view));
  }
  operation.add_result({{"grains", all_moved}, {"grainMoves", std::move(transfers)}});
  operation.set_phase("");
  co_return std::move(ended);
}

coro::Task<> Rebalancer::tick() {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  if (is_stopped_ || (operation_ && !operation_->has_finished())) co_return;
  if (deps_.clock.now() >= join_deadline_) is_joining_ = false;
  const RebalanceClaim claim = deps_.rules.cached()->rebalance;
  // After a refusal, the next call tries again.
  if (is_joining_) {
    // In a rolling update, all actors may have just moved.
    const RebalanceClaim on_join{.by = "cluster.rebalance-on-join", .options = {.min_age_ms = 0}};
    auto starting = claim_and_start(on_join, false, {});
    static_cast<void>(co_await starting);
  } else if (is_own(claim)) {
    auto releasing = deps_.rules.apply(release_of_claim());
    static_cast<void>(co_await releasing);
  } else if (!claim.owner.empty()) {
    const bool is_turn = co_await is_turn_to_resume(claim);
    if (!is_turn) co_return;
    auto resuming = claim_and_start(claim, true, {});
    static_cast<void>(co_await resuming);
  }
}

coro::Task<> Rebalancer::stop() {
  const auto lock = co_await locks_.acquire(kStartLock, coro::Locks::Mode::exclusive);
  is_stopped_ = true;
  if (!operation_) co_return;
  deps_.operations.cancel(*operation_);
  co_await runner_.join(operation_);
}

}  // namespace goakt::operations
