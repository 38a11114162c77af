#include "goakt/node/roll/judgement.h"

#include <algorithm>
#include <cmath>

namespace goakt::roll {

namespace {

// A watch lasts this much longer if it has no clear result. By then, a handler counts as hanging.
constexpr Duration kLongerWatch = KindOutcomes::kHangingAfter + std::chrono::seconds(2);
// By the Chernoff bound, chance yields this much evidence less than once in 1,000 times.
constexpr double kSufficientEvidence = 7;
// After so many attempts without a failure, a kind is not expected to fail.
constexpr std::uint64_t kCleanAttempts = 20;
// Fewer attempts are worth a longer watch.
constexpr std::uint64_t kTellingAttempts = 10;

// Laplace's estimate, which is never 0 or 1, and is a half if nothing is known.
double estimated_ratio(const OutcomeCounts& counts) {
  return (static_cast<double>(counts.failures()) + 1) /
         (static_cast<double>(counts.attempts()) + 2);
}

// The versions run different actors, so the new one may fail about twice as often by chance.
double tolerated_ratio(const OutcomeCounts& in_watch, const OutcomeCounts& ever) {
  double usual = estimated_ratio(ever);
  if (in_watch.failures() != 0) usual = std::max(usual, estimated_ratio(in_watch));
  // What hardly ever works cannot get worse.
  if (usual > 0.9) return 1;
  return std::min(2 * usual + 0.02, (1 + usual) / 2);
}

bool fails_more_often(const OutcomeCounts& counts, double tolerated) {
  const double ratio = counts.failure_ratio();
  if (ratio <= tolerated) return false;
  double divergence = ratio * std::log(ratio / tolerated);
  if (counts.failures() < counts.attempts())
    divergence += (1 - ratio) * std::log((1 - ratio) / (1 - tolerated));
  return static_cast<double>(counts.attempts()) * divergence >= kSufficientEvidence;
}

bool has_failed_to_start(const OutcomeCounts& counts) {
  return counts.failed_starts != 0 || counts.failed_restores != 0;
}

bool is_watch_overdue(Duration watched, Duration stable) {
  return watched - kLongerWatch >= stable;
}

std::string failed_of_all(const OutcomeCounts& counts) {
  return std::to_string(counts.failures()) + " of " + std::to_string(counts.attempts());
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
    sum.counts += one.counts;
    if (!one.last_error.empty()) sum.last_error = one.last_error;
    // An activity may take any time.
    if (one.type != KindType::actor && one.type != KindType::grain) continue;
    sum.actors += one.actors;
    sum.hanging += one.hanging;
  }
}

bool has_actors(const Totals& totals) {
  return std::ranges::any_of(totals, [](const auto& entry) { return entry.second.actors != 0; });
}

std::string Verdict::rejection_after(Duration watched, Duration stable) const {
  return worse.empty() && is_watch_overdue(watched, stable) ? suspicion : worse;
}

bool Verdict::passes_after(Duration watched, Duration stable) const {
  if (!worse.empty() || !suspicion.empty()) return false;
  if (awaits_messages) return is_watch_overdue(watched, stable);
  return watched >= (is_empty ? stable / 10 : stable);
}

void mark(Trials& trials, const Totals& old_version, const Totals& new_version) {
  for (const Totals* version : {&old_version, &new_version})
    for (const auto& entry : *version) trials.try_emplace(entry.first);
  for (auto& [kind, trial] : trials) {
    trial.old_mark = totals_of(old_version, kind).counts;
    if (trial.has_passed) trial.new_mark = totals_of(new_version, kind).counts;
  }
}

Verdict judge(Trials& trials, const Totals& old_version, const Totals& new_version) {
  Verdict verdict{.is_empty = !has_actors(old_version) && !has_actors(new_version)};
  for (const auto& [kind, ours] : new_version) {
    records::KindTrial& trial = trials[kind];
    const KindTotals& theirs = totals_of(old_version, kind);
    trial.is_slow = trial.is_slow || theirs.hanging != 0;
    const OutcomeCounts of_new = ours.counts.since(trial.new_mark);
    const OutcomeCounts of_old = theirs.counts.since(trial.old_mark);
    // Without a comparison at the same time, an outside service could be the cause.
    if (trial.has_passed && of_old.attempts() == 0) continue;
    const std::string failures = "the kind " + kind + " has failed in " + failed_of_all(of_new) +
                                 " attempts, and with the old version in " +
                                 failed_of_all(of_old.attempts() != 0 ? of_old : theirs.counts) +
                                 ": " + ours.last_error;
    if (fails_more_often(of_new, tolerated_ratio(of_old, theirs.counts)))
      return {.worse = failures};
    // A supervisor may stop an actor at its first failure, so that no further evidence comes.
    const bool is_unheard_of =
        (theirs.counts.failures() == 0 && theirs.counts.attempts() >= kCleanAttempts) ||
        (!has_failed_to_start(theirs.counts) && has_failed_to_start(ours.counts));
    if (is_unheard_of && of_new.failures() != 0 && 2 * of_new.failures() >= of_new.attempts()) {
      verdict.suspicion = failures;
    } else if (ours.hanging != 0 && !trial.is_slow) {
      verdict.suspicion = "handlers of the kind " + kind + " hang, unlike those of the old version";
    } else if (ours.actors != 0 && of_new.attempts() < kTellingAttempts && of_old.attempts() != 0 &&
               !trial.has_passed) {
      verdict.awaits_messages = true;
    }
  }
  return verdict;
}

void note_passed(Trials& trials, const Totals& new_version) {
  for (const auto& [kind, ours] : new_version)
    if (ours.counts.attempts() != 0) trials[kind].has_passed = true;
}

}  // namespace goakt::roll
