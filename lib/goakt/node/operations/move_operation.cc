#include "goakt/node/operations/move_operation.h"

#include "goakt/cluster/placement/io/move_journal.h"
#include "goakt/cluster/placement/io/placement_service.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

namespace goakt::operations {

namespace {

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

Status take_steps(Operation& operation, cluster::PlacementService& placement, const MoveWork& work,
                  MoveProgress& progress, MoveJournal& journal) {
  using Kind = MoveProgress::Step::Kind;
  Clock& clock = SystemClock::instance();
  const TimePoint deadline = clock.now() + work.limits.deadline;
  TimePoint last_step = clock.now();
  while (!operation.is_cancelled()) {
    const MoveProgress::Step step = progress.next(clock.now());
    if (step.kind == Kind::done) break;
    if (step.kind == Kind::plan) {
      auto plan = work.plan(progress);
      if (!plan) {
        if (clock.now() >= std::min(deadline, last_step + kPlanTimeout))
          return unexpected(std::move(plan).error().while_doing("planning"));
        operation.wait_for_cancel(kPlanRetryInterval);
        continue;
      }
      progress.set_plan(*plan, clock.now());
      journal.add_plan(*plan);
      operation.set_total(progress.total());
      operation.set_phase("moving-actors");
    } else if (const auto left =
                   std::chrono::ceil<std::chrono::milliseconds>(deadline - clock.now());
               left.count() <= 0) {
      return fail(ErrorCode::request_timeout,
                  "the deadline has passed before all actors have moved");
    } else if (step.kind == Kind::wait) {
      operation.wait_for_cancel(
          std::min(left, std::chrono::ceil<std::chrono::milliseconds>(step.until - clock.now())));
    } else {
      if (work.may_move) GOAKT_CHECK(work.may_move(progress, step.batch));
      const std::size_t before = progress.moved();
      const auto results = placement.move(step.batch, std::min<Duration>(work.limits.grace, left),
                                          [&] { return operation.is_cancelled(); });
      progress.finish(step.batch, results, clock.now());
      journal.add_moves(step.batch, results);
      operation.item_done(progress.moved() - before);
    }
    last_step = clock.now();
  }
  return {};
}

std::set<std::string> present_member_ids(const cluster::PlacementService& placement) {
  std::set<std::string> ids{placement.states()->own().id};
  for (const cluster::MemberStatus& member : placement.others()) ids.insert(member.id);
  return ids;
}

// The attempts to reach a source may be used up before gossip reports its failure.
void await_failure_detection(Operation& operation, const cluster::PlacementService& placement,
                             const std::vector<MoveOutcome>& outcomes) {
  std::set<std::string> suspects;
  for (const auto& [kind, move] : outcomes)
    if (kind == MoveOutcome::Kind::failed && move.problem == Problem::node_unreachable)
      suspects.insert(move.from);
  const auto is_suspect = [&](const auto& member) { return suspects.contains(member.id); };
  const TimePoint deadline = SystemClock::instance().now() + kFailureDetectionTimeout;
  while (std::ranges::any_of(placement.others(), is_suspect) && !operation.is_cancelled() &&
         SystemClock::instance().now() < deadline)
    operation.wait_for_cancel(kLocateInterval);
}

// Sets the outcome of an actor without a confirmed move, which now runs on `host` or, if that is
// empty, nowhere.
void set_located(MoveOutcome& outcome, const std::string& host, bool has_source_failed,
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
Status await_relocation(Operation& operation, const cluster::PlacementService& placement,
                        std::vector<MoveOutcome*> open, const std::set<std::string>& survivors) {
  Clock& clock = SystemClock::instance();
  const TimePoint began = clock.now();
  while (!open.empty() && !operation.is_cancelled()) {
    operation.set_phase("awaiting-relocation");
    const Duration waited = clock.now() - began;
    auto places = placement.locate_actors();
    if (places) {
      std::erase_if(open, [&](MoveOutcome* outcome) {
        const auto place = places->find(outcome->move.name);
        const bool has_record = place != places->end();
        const std::string host = has_record ? place->second : "";
        if (host.empty() && waited < (has_record ? kRelocationTimeout : kMissingRecordTimeout))
          return false;
        set_located(*outcome, host, !survivors.contains(outcome->move.from), placement);
        return true;
      });
    } else if (waited >= kRelocationTimeout) {
      return unexpected(
          std::move(places).error().while_doing("locating the actors of a failed node"));
    }
    if (!open.empty()) operation.wait_for_cancel(kLocateInterval);
  }
  return {};
}

void report_outcomes(Operation& operation, const cluster::PlacementService& placement,
                     std::vector<MoveOutcome> outcomes) {
  std::ranges::stable_sort(outcomes, {}, &MoveOutcome::kind);
  for (auto& [kind, move] : outcomes) {
    move.from = placement.name_of(move.from);
    move.to = placement.name_of(move.to);
    if (kind == MoveOutcome::Kind::failed || kind == MoveOutcome::Kind::restarted ||
        kind == MoveOutcome::Kind::lost)
      operation.item_failed({move.name, "actor", move.problem, move.reason});
    else if (kind != MoveOutcome::Kind::moved)
      operation.item_skipped();
  }
  operation.set_result(cluster::outcomes_json(outcomes, kOutcomesInResult));
  if (outcomes.size() > kOutcomesInResult)
    operation.attach("application/json", cluster::outcomes_json(outcomes, outcomes.size()));
  operation.set_phase("");
}

Status report_interrupted(Operation& operation, const cluster::PlacementService& placement,
                          MoveJournal::Contents journal) {
  operation.set_total(journal.outcomes.size());
  std::set<std::string> survivors = present_member_ids(placement);
  survivors.erase(journal.header.owner);  // a new process may have its id
  std::vector<MoveOutcome*> open;
  for (MoveOutcome& outcome : journal.outcomes)
    if (outcome.kind != MoveOutcome::Kind::moved) open.push_back(&outcome);
  Status located = await_relocation(operation, placement, std::move(open), survivors);
  operation.item_done(static_cast<std::uint64_t>(
      std::ranges::count(journal.outcomes, MoveOutcome::Kind::moved, &MoveOutcome::kind)));
  report_outcomes(operation, placement, std::move(journal.outcomes));
  if (!located) return located;
  return fail(ErrorCode::unreachable,
              placement.name_of(journal.header.owner) + " has failed during the operation");
}

}  // namespace

Status run_moves(Operation& operation, cluster::PlacementService& placement, const MoveWork& work) {
  operation.set_phase("planning");
  MoveProgress progress(std::min(work.limits.concurrency, remote::MoveRequest::kMaxNames),
                        std::bind_front(&cluster::PlacementService::name_of, &placement));
  const OperationStatus status = operation.status();
  MoveJournal journal(
      placement, status.id,
      {placement.states()->own().id, status.type, status.target, status.by, status.request_id});
  Status ended = take_steps(operation, placement, work, progress, journal);

  std::vector<MoveOutcome> outcomes = progress.outcomes();
  // An actor that was too slow for its move may have ended since, or its move may have completed.
  for (auto& [kind, move] : outcomes) {
    if (kind != MoveOutcome::Kind::failed ||
        move.problem != problem_of(ErrorCode::request_timeout) || !work.has_left ||
        !work.has_left(move.name))
      continue;
    kind = MoveOutcome::Kind::gone;
    move.reason = "it no longer runs on that node; before, " + move.reason;
  }
  if (ended) await_failure_detection(operation, placement, outcomes);
  const std::set<std::string> survivors = present_member_ids(placement);
  std::vector<MoveOutcome*> orphans;
  for (MoveOutcome& outcome : outcomes)
    if (outcome.kind != MoveOutcome::Kind::moved && outcome.kind != MoveOutcome::Kind::gone &&
        !survivors.contains(outcome.move.from))
      orphans.push_back(&outcome);
  if (ended) ended = await_relocation(operation, placement, std::move(orphans), survivors);
  report_outcomes(operation, placement, std::move(outcomes));
  if (ended && work.finish && operation.status().failed == 0) ended = work.finish();
  journal.remove();
  return ended;
}

Result<OperationPtr> recover_moves(const std::string& id, Operations& operations,
                                   cluster::PlacementService& placement) {
  GOAKT_TRY(auto journal, MoveJournal::read(placement, id));
  if (!journal) return nullptr;
  const cluster::JournalHeader header = journal->header;
  // A present member answers for itself, and for earlier processes with its id.
  if (std::ranges::count(placement.others(), header.owner, &cluster::MemberStatus::id) != 0)
    return nullptr;
  return operations.start({header.type, header.target, header.by, header.request_id, {}, id},
                          [&placement, contents = *std::move(journal)](Operation& operation) {
                            return report_interrupted(operation, placement, contents);
                          });
}

}  // namespace goakt::operations
