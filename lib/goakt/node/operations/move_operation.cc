#include "goakt/node/operations/move_operation.h"

#include "goakt/base/async/cancellation.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/placement/io/move_journal.h"
#include "goakt/cluster/placement/io/placement_service.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

namespace goakt::operations {

namespace {

using cluster::MemberId;
using cluster::MoveJournal;
using cluster::MoveOutcome;

// A longer list is attached as a file.
constexpr std::size_t kOutcomesInResult = 1'000;
constexpr std::chrono::seconds kFailureDetectionTimeout{10};
constexpr std::chrono::seconds kRelocationTimeout{60};
// For this time after a failure, a list of the distributed map may lack entries.
constexpr std::chrono::seconds kMissingRecordTimeout{10};
constexpr std::chrono::milliseconds kLocateInterval{500};

// Reports the progress of a plan that moves actors and grains to the Operation that runs the plan.
// It also records the plan and the results of the actors' moves in the MoveJournal.
class OperationObserver final : public cluster::PlanObserver {
 public:
  OperationObserver(Operation& operation, MoveJournal& journal)
      : operation_(operation), journal_(journal) {}

  void on_deactivations(const cluster::Plan&) override {
    operation_.set_phase("deactivating-grains");
  }

  coro::Task<> on_moves(const cluster::Plan& plan, std::size_t actors) override {
    co_await journal_.add_plan(plan);
    if (!plan.warnings.empty()) operation_.add_result({{"warnings", plan.warnings}});
    operation_.set_total(actors);
    operation_.set_phase("moving-actors");
  }

  void on_transfers(const cluster::Plan& plan) override {
    operation_.set_total(operation_.status().total + count_grains(plan.transfers) +
                         count_grains(plan.staying_grains));
    operation_.set_phase("moving-grains");
  }

  coro::Task<> on_moved(const cluster::MoveBatch& batch,
                        const std::vector<Status>& results) override {
    co_await journal_.add_moves(batch, results);
    operation_.item_done(
        static_cast<std::uint64_t>(std::ranges::count_if(results, &Status::has_value)));
  }

  void on_transferred(std::uint64_t grains) override { operation_.item_done(grains); }

 private:
  Operation& operation_;
  MoveJournal& journal_;
};

std::set<MemberId> present_member_ids(const cluster::PlacementService& placement) {
  std::set<MemberId> ids{placement.states()->own().id};
  const cluster::ClusterView view = placement.view();
  for (const cluster::Member& peer : view.peers()) ids.insert(peer.id);
  return ids;
}

// The attempts to reach a source may be used up before gossip reports its failure.
coro::Task<> await_failure_detection(Operation& operation,
                                     const cluster::PlacementService& placement,
                                     const std::vector<MoveOutcome>& outcomes) {
  const coro::Strand& strand = coro::Strand::current();
  std::set<MemberId> suspects;
  for (const auto& [kind, move, losses_if_gone] : outcomes)
    if (kind == MoveOutcome::Kind::failed && move.problem == Problem::node_unreachable)
      suspects.insert(move.from);
  const auto has_suspect = [&] {
    const cluster::ClusterView view = placement.view();
    return std::ranges::any_of(
        view.peers(), [&](const cluster::Member& peer) { return suspects.contains(peer.id); });
  };
  const TimePoint deadline = strand.now() + kFailureDetectionTimeout;
  while (has_suspect() && !operation.is_cancelled() && strand.now() < deadline)
    co_await coro::sleep_unless_stopped(operation.stop_token(), kLocateInterval);
}

// Sets the outcome of an actor without a confirmed move, which now runs on `host` or, if that is
// empty, nowhere.
void set_located(MoveOutcome& outcome, const MemberId& host, bool has_source_failed,
                 const cluster::PlacementService& placement) {
  using Kind = MoveOutcome::Kind;
  const auto set = [&](Kind kind, const std::string& reason) {
    outcome = {kind,
               {outcome.move.name, outcome.move.from, host, reason, Problem::node_unreachable}};
  };
  if (has_source_failed && host.empty())
    set(Kind::lost, "its node has failed, and no member runs it");
  else if (has_source_failed)
    set(Kind::restarted, "its node has failed; it runs on " + placement.name_of(host) +
                             " and may have lost its state and its descendants");
  else if (host.empty())
    set(Kind::gone, "it no longer runs on that node");
  else if (host != outcome.move.from)
    set(Kind::moved, "it was found there after the operation was interrupted");
}

// Finds out where the actors run, and waits for those that are being relocated. Sources that are
// not among the `survivors` have failed. Errors: those of the store.
coro::Task<Status> await_relocation(Operation& operation,
                                    const cluster::PlacementService& placement,
                                    std::vector<MoveOutcome*> open,
                                    const std::set<MemberId>& survivors) {
  const coro::Strand& strand = coro::Strand::current();
  // Grains are not relocated, so their moves remain unconfirmed.
  std::erase_if(open, [](const MoveOutcome* outcome) {
    return GrainId::from_text(outcome->move.name).has_value();
  });
  const TimePoint began = strand.now();
  while (!open.empty() && !operation.is_cancelled()) {
    operation.set_phase("awaiting-relocation");
    const Duration waited = strand.now() - began;
    auto places = co_await placement.locate_actors();
    if (places) {
      std::erase_if(open, [&](MoveOutcome* outcome) {
        const auto place = places->find(outcome->move.name);
        const bool has_record = place != places->end();
        const MemberId host = has_record ? place->second.member : MemberId();
        if (host.empty() && waited < (has_record ? kRelocationTimeout : kMissingRecordTimeout))
          return false;
        set_located(*outcome, host, !survivors.contains(outcome->move.from), placement);
        return true;
      });
    } else if (waited >= kRelocationTimeout) {
      co_return unexpected(
          std::move(places).error().while_doing("locating the actors of a failed node"));
    }
    if (!open.empty()) co_await coro::sleep_unless_stopped(operation.stop_token(), kLocateInterval);
  }
  co_return Status();
}

void excuse_stored(std::vector<MoveOutcome>& outcomes,
                   const std::unordered_set<std::string>& stored) {
  for (auto& [kind, move, losses_if_gone] : outcomes) {
    if (kind != MoveOutcome::Kind::failed || !stored.contains(move.name)) continue;
    kind = MoveOutcome::Kind::stayed;
    move.stay = cluster::StayReason::no_target;
    move.reason = "all members stop, so it is stored in the database";
  }
}

void report_outcomes(Operation& operation, const cluster::PlacementService& placement,
                     std::vector<MoveOutcome> outcomes) {
  std::ranges::stable_sort(outcomes, {}, &MoveOutcome::kind);
  const auto name_of = std::bind_front(&cluster::PlacementService::name_of, &placement);
  for (const auto& [kind, move, losses_if_gone] : outcomes) {
    if (kind == MoveOutcome::Kind::failed || kind == MoveOutcome::Kind::restarted ||
        kind == MoveOutcome::Kind::lost)
      operation.item_failed({move.name, "actor", move.problem, move.reason});
    else if (kind != MoveOutcome::Kind::moved)
      operation.item_skipped();
  }
  operation.add_result(cluster::outcomes_json(outcomes, kOutcomesInResult, name_of));
  if (outcomes.size() > kOutcomesInResult)
    operation.attach("application/json",
                     cluster::outcomes_json(outcomes, outcomes.size(), name_of).dump());
  operation.set_phase("");
}

// A grain that a rule names, such as a pinned one, moves like an actor and not in a transfer.
std::uint64_t count_moved_grains(const std::vector<MoveOutcome>& outcomes) {
  return static_cast<std::uint64_t>(std::ranges::count_if(outcomes, [](const MoveOutcome& one) {
    return one.kind == MoveOutcome::Kind::moved && GrainId::from_text(one.move.name).has_value();
  }));
}

void report_transfers(Operation& operation, const cluster::PlacementService& placement,
                      const std::vector<cluster::TransferOutcome>& outcomes,
                      std::uint64_t moved_by_name) {
  if (outcomes.empty() && moved_by_name == 0) return;
  std::uint64_t all_moved = moved_by_name;
  Json transfers = Json::array();
  for (const auto& [transfer, moved, failure] : outcomes) {
    const auto& [from, request, reason, state] = transfer;
    all_moved += moved;
    const std::string& name = request.names.empty() ? request.kind : request.names.front();
    if (failure) operation.item_failed({name, "grain", *failure, reason});
    operation.item_skipped(request.count - moved - (failure ? 1 : 0));
    Json json;
    if (!request.names.empty()) json.set("name", name);
    json.set("kind", request.kind).set("from", placement.name_of(from.id));
    json.set("to", placement.name_of(MemberId(request.target))).set("planned", request.count);
    transfers.push_back(std::move(json.set("moved", moved).set("reason", reason)));
  }
  operation.add_result({{"grains", all_moved}, {"grainMoves", std::move(transfers)}});
}

}  // namespace

void report_losses(Operation& operation, const cluster::LossReport& losses) {
  if (!losses.empty()) operation.add_result({{"losses", losses.to_json()}});
}

Status failure_of_lossy_stop() {
  return fail(ErrorCode::system_shutting_down, "the node has stopped, but not without losses");
}

coro::Task<Status> report_interrupted(Operation& operation,
                                      const cluster::PlacementService& placement,
                                      MoveJournal::Contents journal) {
  operation.set_total(journal.outcomes.size());
  std::set<MemberId> survivors = present_member_ids(placement);
  survivors.erase(journal.header.owner);  // a new process may have its id
  std::vector<MoveOutcome*> open;
  for (MoveOutcome& outcome : journal.outcomes)
    if (outcome.kind != MoveOutcome::Kind::moved) open.push_back(&outcome);
  Status located = co_await await_relocation(operation, placement, std::move(open), survivors);
  operation.item_done(static_cast<std::uint64_t>(
      std::ranges::count(journal.outcomes, MoveOutcome::Kind::moved, &MoveOutcome::kind)));
  report_outcomes(operation, placement, std::move(journal.outcomes));
  if (!located) co_return std::move(located);
  co_return fail(ErrorCode::unreachable,
                 placement.name_of(journal.header.owner) + " has failed during the operation");
}

coro::Task<Status> run_moves(Operation& operation, cluster::PlacementService& placement,
                             cluster::MoveJob job, MoveEnding ending) {
  operation.set_phase("planning");
  const OperationStatus status = operation.status();
  MoveJournal journal(
      placement, status.id,
      {placement.states()->own().id, status.type, status.target, status.by, status.request_id});
  OperationObserver observer(operation, journal);
  cluster::LossReport of_moves;
  cluster::LossReport& losses = ending.losses != nullptr ? *ending.losses : of_moves;
  auto executing = cluster::execute(placement, job, observer, operation.stop_token(), losses);
  cluster::Execution execution = co_await executing;
  losses = std::move(execution.losses);
  Status ended = std::move(execution.status);
  std::vector<MoveOutcome> outcomes = std::move(execution.actors);
  // An actor that was too slow for its move may have ended since, or its move may have completed.
  for (auto& [kind, move, losses_if_gone] : outcomes) {
    const bool may_have_left =
        move.problem == problem_of(ErrorCode::request_timeout) || GrainId::from_text(move.name);
    if (kind != MoveOutcome::Kind::failed || !may_have_left || !ending.has_left ||
        !ending.has_left(move.name))
      continue;
    kind = MoveOutcome::Kind::gone;
    move.reason = "it no longer runs on that node; before, " + move.reason;
  }
  for (const MoveOutcome& outcome : outcomes)
    if (outcome.kind == MoveOutcome::Kind::gone)
      for (const cluster::LossReport::Item& item : outcome.losses_if_gone) losses.add(item);
  report_losses(operation, losses);
  if (ended && job.limits.accepted == cluster::AcceptedLosses::none && !losses.check_lossless())
    ended = fail(ErrorCode::invalid_argument,
                 "it had to be lossless, but may have lost " + losses.describe());
  if (ended) co_await await_failure_detection(operation, placement, outcomes);
  const std::set<MemberId> survivors = present_member_ids(placement);
  std::vector<MoveOutcome*> orphans;
  for (MoveOutcome& outcome : outcomes)
    if (outcome.kind != MoveOutcome::Kind::moved && outcome.kind != MoveOutcome::Kind::gone &&
        !survivors.contains(outcome.move.from))
      orphans.push_back(&outcome);
  if (ended) ended = co_await await_relocation(operation, placement, std::move(orphans), survivors);
  // A drain counts its grains itself, and the result of a move has no such count.
  const std::uint64_t moved_by_name =
      status.type == "placement.rebalance" ? count_moved_grains(outcomes) : 0;
  if (ending.stored_instead) excuse_stored(outcomes, ending.stored_instead());
  report_outcomes(operation, placement, std::move(outcomes));
  report_transfers(operation, placement, execution.grains, moved_by_name);
  if (ended && ending.finish && operation.status().failed == 0) ended = co_await ending.finish();
  co_await journal.remove();
  co_return std::move(ended);
}

}  // namespace goakt::operations
