#include "goakt/node/roll/judgement.h"

#include <algorithm>
#include <cmath>

namespace goakt::roll {

namespace {

using records::Attempts;

// By the Chernoff bound, chance yields this much evidence less than once in 1,000 times.
constexpr double kSufficientEvidence = 7;
// After so many attempts without a failure, a kind is not expected to fail.
constexpr std::uint64_t kCleanAttempts = 20;
// Fewer attempts are worth a longer watch.
constexpr std::uint64_t kTellingAttempts = 10;

Attempts after_mark(const Attempts& now, const Attempts& mark) {
  const std::uint64_t all = now.all - std::min(now.all, mark.all);
  return {all, std::min(all, now.failed - std::min(now.failed, mark.failed))};
}

// Laplace's estimate, which is never 0 or 1, and is a half if nothing is known.
double estimated_ratio(const Attempts& attempts) {
  return (static_cast<double>(attempts.failed) + 1) / (static_cast<double>(attempts.all) + 2);
}

// The versions run different actors, so the new one may fail about twice as often by chance.
double tolerated_ratio(const Attempts& in_watch, const Attempts& ever) {
  double usual = estimated_ratio(ever);
  if (in_watch.failed != 0) usual = std::max(usual, estimated_ratio(in_watch));
  // What hardly ever works cannot get worse.
  if (usual > 0.9) return 1;
  return std::min(2 * usual + 0.02, (1 + usual) / 2);
}

bool fails_more_often(const Attempts& attempts, double tolerated) {
  if (attempts.failed == 0) return false;
  const auto all = static_cast<double>(attempts.all);
  const double ratio = static_cast<double>(attempts.failed) / all;
  if (ratio <= tolerated) return false;
  double divergence = ratio * std::log(ratio / tolerated);
  if (attempts.failed < attempts.all)
    divergence += (1 - ratio) * std::log((1 - ratio) / (1 - tolerated));
  return all * divergence >= kSufficientEvidence;
}

std::string failed_of_all(const Attempts& attempts) {
  return std::to_string(attempts.failed) + " of " + std::to_string(attempts.all);
}

const KindTotals& totals_of(const Totals& totals, const std::string& kind) {
  static const KindTotals none;
  const auto found = totals.find(kind);
  return found == totals.end() ? none : found->second;
}

}  // namespace

void add_outcomes(Totals& totals, const Outcomes& of_node) {
  for (const KindOutcomes& one : of_node) {
    KindTotals& sum = totals[one.kind];
    sum.attempts.all += one.counts.attempts();
    sum.attempts.failed += one.counts.failures();
    sum.failed_starts += one.counts.failed_starts + one.counts.failed_restores;
    if (!one.last_error.empty()) sum.last_error = one.last_error;
    // An activity may take any time.
    if (one.type != KindType::actor && one.type != KindType::grain) continue;
    sum.actors += one.actors;
    sum.hanging += one.hanging;
  }
}

void mark(Trials& trials, const Totals& old_version, const Totals& new_version) {
  for (const Totals* version : {&old_version, &new_version})
    for (const auto& entry : *version) trials.try_emplace(entry.first);
  for (auto& [kind, trial] : trials) {
    trial.old_mark = totals_of(old_version, kind).attempts;
    if (trial.has_passed) trial.new_mark = totals_of(new_version, kind).attempts;
  }
}

Verdict judge(Trials& trials, const Totals& old_version, const Totals& new_version) {
  Verdict verdict;
  for (const auto& [kind, ours] : new_version) {
    records::KindTrial& trial = trials[kind];
    const KindTotals& theirs = totals_of(old_version, kind);
    trial.is_slow = trial.is_slow || theirs.hanging != 0;
    const Attempts of_new = after_mark(ours.attempts, trial.new_mark);
    const Attempts of_old = after_mark(theirs.attempts, trial.old_mark);
    // Without a comparison at the same time, an outside service could be the cause.
    if (trial.has_passed && of_old.all == 0) continue;
    const std::string failures = "the kind " + kind + " has failed in " + failed_of_all(of_new) +
                                 " attempts, and with the old version in " +
                                 failed_of_all(of_old.all != 0 ? of_old : theirs.attempts) + ": " +
                                 ours.last_error;
    if (fails_more_often(of_new, tolerated_ratio(of_old, theirs.attempts)))
      return {.worse = failures};
    // A supervisor may stop an actor at its first failure, so that no further evidence comes.
    const bool is_unheard_of =
        (theirs.attempts.failed == 0 && theirs.attempts.all >= kCleanAttempts) ||
        (theirs.failed_starts == 0 && ours.failed_starts != 0);
    if (is_unheard_of && of_new.failed != 0 && 2 * of_new.failed >= of_new.all) {
      verdict.suspicion = failures;
      verdict.is_suspicion_firm |= of_new.failed > 1;
    } else if (ours.hanging != 0 && !trial.is_slow) {
      verdict.suspicion = "handlers of the kind " + kind + " hang, unlike those of the old version";
      verdict.is_suspicion_firm = true;
    } else if (ours.actors != 0 && of_new.all < kTellingAttempts && of_old.all != 0 &&
               !trial.has_passed) {
      verdict.awaits_messages = true;
    }
  }
  return verdict;
}

void note_passed(Trials& trials, const Totals& new_version) {
  for (const auto& [kind, ours] : new_version)
    if (ours.attempts.all != 0) trials[kind].has_passed = true;
}

}  // namespace goakt::roll
