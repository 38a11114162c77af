#include "goakt/server/admin/findings/failure_history.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::chrono::seconds kSampleInterval{5};
// A kind is failing from so many failures on, if they are at least that share of its attempts.
constexpr std::uint64_t kLeastFailures = 10;
constexpr double kFailingRatio = 0.5;
// The same for a kind that has never succeeded.
constexpr std::uint64_t kLeastFirstFailures = 3;

bool has_own_finding(const KindOutcomes& kind) {
  return kind.type == KindType::activity || kind.type == KindType::projection;
}

const KindOutcomes* find_same_kind(const Outcomes& outcomes, const KindOutcomes& kind) {
  const auto found = std::ranges::find_if(outcomes, [&](const KindOutcomes& one) {
    return one.kind == kind.kind && one.type == kind.type;
  });
  return found == outcomes.end() ? nullptr : &*found;
}

}  // namespace

bool has_only_failed(const KindOutcomes& kind) {
  return !kind.sources.empty() && kind.counts.successes() == 0 &&
         (kind.counts.failed_messages > 0 || kind.actors == 0);
}

KindHealth judge_version(KindOutcomes kind, const std::vector<Outcomes>& others) {
  if (!has_only_failed(kind)) return KindHealth::sound;
  std::set<std::uint64_t> sources(kind.sources.begin(), kind.sources.end());
  for (const Outcomes& member : others)
    if (const KindOutcomes* const there = find_same_kind(member, kind)) {
      kind.counts += there->counts;
      kind.actors += there->actors;
      sources.insert(there->sources.begin(), there->sources.end());
    }
  if (!has_only_failed(kind)) return KindHealth::sound;
  if (sources.size() >= KindOutcomes::kMaxSources) return KindHealth::broken;
  return kind.counts.failures() >= kLeastFirstFailures ? KindHealth::failing : KindHealth::sound;
}

bool FailureHistory::is_failing(const KindOutcomes& kind) const {
  if (kind.sources.empty()) return false;
  return std::ranges::any_of(samples_, [&kind](const Sample& sample) {
    const KindOutcomes* const then = find_same_kind(sample.outcomes, kind);
    OutcomeCounts since = then != nullptr ? kind.counts.since(then->counts) : kind.counts;
    // An activation is for a message, but no count weighs against the starts of an actor.
    if (kind.type == KindType::actor) since.failed_starts = since.failed_restores = 0;
    return since.failures() >= kLeastFailures && since.failure_ratio() >= kFailingRatio;
  });
}

std::vector<FailureHistory::Assessed> FailureHistory::assess(const Outcomes& failures,
                                                             const std::function<Outcomes()>& count,
                                                             TimePoint now) {
  std::uint64_t total = 0;
  for (const KindOutcomes& kind : failures)
    if (!has_own_finding(kind)) total += kind.counts.failures();
  MutexLock lock(mutex_);
  if (std::exchange(failures_, total) == total && !had_trouble_) return {};

  Outcomes outcomes = count();
  std::erase_if(outcomes, has_own_finding);
  while (samples_.size() > 1 && samples_[1].at <= now - KindOutcomes::kRecent) samples_.pop_front();
  std::vector<Assessed> assessed;
  had_trouble_ = false;
  for (const KindOutcomes& kind : outcomes) {
    assessed.push_back({kind, is_failing(kind)});
    had_trouble_ = had_trouble_ || !kind.sources.empty() || kind.suspended > 0;
  }
  if (samples_.back().at <= now - kSampleInterval) samples_.push_back({now, std::move(outcomes)});
  return assessed;
}

}  // namespace goakt::admin
