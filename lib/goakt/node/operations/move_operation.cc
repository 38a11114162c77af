#include "goakt/node/operations/move_operation.h"

#include "goakt/base/async/cancellation.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/placement/io/move_journal.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

namespace goakt::operations {

namespace {

using cluster::MemberId;
using cluster::MoveJournal;
using cluster::MoveOutcome;
using cluster::MoveProgress;

constexpr std::chrono::seconds kPlanTimeout{30};
constexpr std::chrono::milliseconds kPlanRetryInterval{200};
// A longer list is attached as a file.
constexpr std::size_t kOutcomesInResult = 1'000;
constexpr std::chrono::seconds kFailureDetectionTimeout{10};
constexpr std::chrono::seconds kRelocationTimeout{60};
// For this time after a failure, a list of the distributed map may lack entries.
constexpr std::chrono::seconds kMissingRecordTimeout{10};
constexpr std::chrono::milliseconds kLocateInterval{500};

coro::Task<Status> take_steps(Operation& operation, cluster::PlacementService& placement,
                              const MoveWork& work, MoveProgress& progress, MoveJournal& journal) {
  using Kind = MoveProgress::Step::Kind;
  const coro::Strand& strand = coro::Strand::current();
  const TimePoint deadline = strand.now() + work.limits.deadline;
  TimePoint last_step = strand.now();
  while (!operation.is_cancelled()) {
    const TimePoint now = strand.now();
    const MoveProgress::Step step = progress.next(now);
    if (step.kind == Kind::done) break;
    if (step.kind == Kind::plan) {
      auto plan = co_await work.plan(progress);
      if (!plan) {
        if (strand.now() >= std::min(deadline, last_step + kPlanTimeout))
          co_return unexpected(std::move(plan).error().while_doing("planning"));
        co_await coro::sleep_unless_stopped(operation.stop_token(), kPlanRetryInterval);
        continue;
      }
      progress.set_plan(*plan, strand.now());
      co_await journal.add_plan(*plan);
      operation.set_total(progress.total());
      operation.set_phase("moving-actors");
    } else if (now >= deadline) {
      co_return fail(ErrorCode::request_timeout,
                     "the deadline has passed before all actors have moved");
    } else if (step.kind == Kind::wait) {
      const Duration pause = std::min(step.until, deadline) - now;
      co_await coro::sleep_unless_stopped(operation.stop_token(), pause);
    } else {
      const Duration left = std::chrono::ceil<std::chrono::milliseconds>(deadline - now);
      const Duration grace = std::min(work.limits.grace, left);
      if (work.may_move) GOAKT_CO_CHECK(co_await work.may_move(progress, step.batch));
      const std::size_t before = progress.moved();
      const auto results = co_await placement.move(step.batch, grace, operation.stop_token());
      progress.finish(step.batch, results, strand.now());
      co_await journal.add_moves(step.batch, results);
      operation.item_done(progress.moved() - before);
    }
    last_step = strand.now();
  }
  co_return Status();
}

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
  for (const auto& [kind, move] : outcomes)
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
                             " and may have lost its state");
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
        const MemberId host = has_record ? place->second : MemberId();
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

void report_outcomes(Operation& operation, const cluster::PlacementService& placement,
                     std::vector<MoveOutcome> outcomes) {
  std::ranges::stable_sort(outcomes, {}, &MoveOutcome::kind);
  const auto name_of = std::bind_front(&cluster::PlacementService::name_of, &placement);
  for (const auto& [kind, move] : outcomes) {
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

}  // namespace

coro::Task<Result<cluster::MovePlan>> plan_moves(const cluster::PlacementService& placement,
                                                 const cluster::SharedRules& rules,
                                                 Evacuation evacuation) {
  if (evacuation.actors.empty()) co_return cluster::MovePlan();
  std::vector<cluster::Host> hosts = co_await placement.query_targets();
  for (cluster::Host& other : cluster::hosts_of(placement.view()))
    if (std::ranges::count(hosts, other.id, &cluster::Host::id) == 0)
      hosts.emplace_back(std::move(other)).responds = false;
  co_return cluster::plan_evacuation(evacuation.actors, hosts, *rules.cached(), evacuation.options);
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
                             const MoveWork& work) {
  operation.set_phase("planning");
  MoveProgress progress(std::min(work.limits.concurrency, remote::MoveRequest::kMaxNames),
                        std::bind_front(&cluster::PlacementService::name_of, &placement));
  const OperationStatus status = operation.status();
  MoveJournal journal(
      placement, status.id,
      {placement.states()->own().id, status.type, status.target, status.by, status.request_id});
  Status ended = co_await take_steps(operation, placement, work, progress, journal);

  std::vector<MoveOutcome> outcomes = progress.outcomes();
  // An actor that was too slow for its move may have ended since, or its move may have completed.
  for (auto& [kind, move] : outcomes) {
    const bool may_have_left =
        move.problem == problem_of(ErrorCode::request_timeout) || GrainId::from_text(move.name);
    if (kind != MoveOutcome::Kind::failed || !may_have_left || !work.has_left ||
        !work.has_left(move.name))
      continue;
    kind = MoveOutcome::Kind::gone;
    move.reason = "it no longer runs on that node; before, " + move.reason;
  }
  if (ended) co_await await_failure_detection(operation, placement, outcomes);
  const std::set<MemberId> survivors = present_member_ids(placement);
  std::vector<MoveOutcome*> orphans;
  for (MoveOutcome& outcome : outcomes)
    if (outcome.kind != MoveOutcome::Kind::moved && outcome.kind != MoveOutcome::Kind::gone &&
        !survivors.contains(outcome.move.from))
      orphans.push_back(&outcome);
  if (ended) ended = co_await await_relocation(operation, placement, std::move(orphans), survivors);
  report_outcomes(operation, placement, std::move(outcomes));
  if (ended && work.finish && operation.status().failed == 0) ended = co_await work.finish();
  co_await journal.remove();
  co_return std::move(ended);
}

}  // namespace goakt::operations
