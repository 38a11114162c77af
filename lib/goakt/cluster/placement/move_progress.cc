#include "goakt/cluster/placement/move_progress.h"

#include "goakt/base/grain_id.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

namespace goakt::cluster {

std::string_view to_string(MoveOutcome::Kind kind) {
  constexpr std::array kWords = {"lost",   "restarted", "failed", "unattempted",
                                 "stayed", "gone",      "moved"};
  return kWords[static_cast<std::size_t>(kind)];
}

bool MoveProgress::Entry::is_final() const {
  return attempts >= kAttempts || outcome.kind == MoveOutcome::Kind::moved ||
         outcome.kind == MoveOutcome::Kind::gone;
}

bool MoveProgress::Entry::is_final_on(const MemberId& member) const {
  const bool has_reappeared = outcome.kind == MoveOutcome::Kind::gone && member != planned.from;
  return has_reappeared ? attempts >= kAttempts : is_final();
}

void MoveProgress::Entry::fail(std::string reason, Problem problem, TimePoint now) {
  outcome = {MoveOutcome::Kind::failed,
             {planned.name, planned.from, planned.to, std::move(reason), problem}};
  retry_at = now + ++attempts * kMoveRetryDelay;
  if (!planned.to.empty()) failed_targets.insert(planned.to);
}

std::vector<PlacedActor> MoveProgress::remaining(std::vector<PlacedActor> actors) const {
  std::vector<PlacedActor> open;
  for (PlacedActor& actor : actors) {
    if (const auto known = entries_.find(actor.name); known != entries_.end()) {
      if (known->second.is_final_on(actor.node)) continue;
      actor.failed_targets = known->second.failed_targets;
    }
    open.push_back(std::move(actor));
  }
  return open;
}

void MoveProgress::await_retry(const Entry& entry) {
  if (!entry.is_final()) retry_at_ = std::min(retry_at_.value_or(TimePoint::max()), entry.retry_at);
}

MoveProgress::Entry* MoveProgress::admit(const PlannedMove& move, TimePoint now) {
  const auto [position, is_new] = entries_.try_emplace(move.name);
  Entry& entry = position->second;
  if (entry.is_final_on(move.from)) return nullptr;
  if (entry.outcome.kind == MoveOutcome::Kind::gone) entry.retry_at = now;
  entry.planned = move;
  if (is_new && rounds_ >= kRounds) {
    entry.fail("new actors appear as fast as others are moved", Problem::wrong_state, now);
    entry.attempts = kAttempts;
    return nullptr;
  }
  if (entry.attempts == 0) entry.outcome = {MoveOutcome::Kind::unattempted, move};
  if (entry.attempts == 0 || entry.retry_at <= now) return &entry;
  await_retry(entry);
  return nullptr;
}

void MoveProgress::settle_contended(const Plan& plan) {
  std::set<std::string> absent = std::exchange(contended_, {});
  for (const auto* const list : {&plan.moves, &plan.blocked})
    for (const PlannedMove& move : *list) contended_.insert(absent.extract(move.name));
  for (const std::string& name : absent) {
    Entry& entry = entries_.at(name);
    if (entry.is_final()) continue;
    entry.outcome.kind = MoveOutcome::Kind::gone;
    entry.outcome.move.reason = "another operation has moved it";
  }
}

std::vector<MoveBatch> MoveProgress::set_plan(const Plan& plan, TimePoint now) {
  retry_at_.reset();
  settle_contended(plan);
  for (auto& [name, entry] : entries_) {
    if (entry.outcome.kind != MoveOutcome::Kind::unattempted) continue;
    // This remains true unless the new plan has the actor.
    entry.outcome.kind = MoveOutcome::Kind::stayed;
    entry.outcome.move.stay = StayReason::no_longer_needed;
    entry.outcome.move.reason = "it no longer needs to move";
  }
  for (const PlannedMove& move : plan.staying)
    if (Entry& entry = entries_[move.name]; !entry.is_final())
      entry.outcome = {MoveOutcome::Kind::stayed, move};

  const std::size_t known = entries_.size();
  for (const PlannedMove& move : plan.blocked) {
    if (Entry* const entry = admit(move, now)) {
      entry->fail(move.reason, move.problem, now);
      await_retry(*entry);
    }
  }
  std::vector<MoveBatch> batches;
  std::map<std::tuple<std::string_view, std::string_view, bool>, std::size_t> filling;
  for (const PlannedMove& move : plan.moves) {
    if (admit(move, now) == nullptr) continue;
    const bool is_grain = GrainId::from_text(move.name).has_value();
    const auto [batch, is_new] = filling.try_emplace({move.from.text(), move.to.text(), is_grain});
    if (is_new || batches[batch->second].names.size() >= batch_size_) {
      batch->second = batches.size();
      batches.push_back({move.from, move.to, {}, move.overrides_cordon});
    }
    batches[batch->second].names.push_back(move.name);
  }
  if (entries_.size() > known) ++rounds_;
  return batches;
}

bool MoveProgress::is_last_resort(const std::string& name) const {
  const Entry& entry = entries_.at(name);
  return entry.attempts + 1 >= kAttempts || entry.failed_targets.contains(entry.planned.to);
}

bool MoveProgress::finish(const MoveBatch& batch, const std::vector<Status>& results,
                          TimePoint now) {
  std::size_t failures = 0;
  for (std::size_t i = 0; i < batch.names.size(); ++i) {
    Entry& entry = entries_.at(batch.names[i]);
    const Status& result = results.at(i);
    if (!result && result.error().is(ErrorCode::relocation_in_progress))
      contended_.insert(batch.names[i]);
    else
      contended_.erase(batch.names[i]);
    if (result) {
      entry.outcome = {MoveOutcome::Kind::moved, entry.planned};
      ++moved_;
    } else if (result.error().is(ErrorCode::actor_not_found) && entry.attempts != 0 &&
               GrainId::from_text(batch.names[i])) {
      // The failed attempt has deactivated the grain, so that failure is its outcome.
      entry.attempts = kAttempts;
    } else if (result.error().is(ErrorCode::actor_not_found)) {
      std::string reason = "it no longer runs on that node";
      if (entry.outcome.kind == MoveOutcome::Kind::failed)
        reason += "; before, " + entry.outcome.move.reason;
      entry.outcome = {MoveOutcome::Kind::gone, entry.planned};
      entry.outcome.move.reason = std::move(reason);
      ++entry.attempts;
    } else if (!result.error().is(ErrorCode::request_canceled)) {
      entry.fail("moving to " + name_of_(batch.to) + ": " + result.error().message(),
                 problem_of(result.error().code()), now);
      ++failures;
      const Problem problem = entry.outcome.move.problem;
      if (GrainId::from_text(batch.names[i]))
        entry.losses_if_gone = entry.planned.unreported;
      else if (problem == problem_of(ErrorCode::request_timeout) ||
               problem == Problem::node_unreachable)
        entry.losses_if_gone = {
            {LossReport::Kind::unknown, batch.names[i], "its move was not confirmed"}};
    }
  }
  return failures != batch.names.size();
}

std::vector<MoveOutcome> MoveProgress::outcomes() const {
  std::vector<MoveOutcome> all;
  for (const auto& [name, entry] : entries_)
    all.push_back({entry.outcome.kind, entry.outcome.move, entry.losses_if_gone});
  std::ranges::stable_sort(all, {}, &MoveOutcome::kind);
  return all;
}

}  // namespace goakt::cluster
