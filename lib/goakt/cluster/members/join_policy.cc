#include "goakt/cluster/members/join_policy.h"

#include "goakt/base/backoff.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace goakt::cluster {

using namespace std::chrono_literals;

namespace {

// If both sides of a split have continued, their duplicates must end within 30 seconds of the heal.
constexpr Backoff kBackoff{.initial = 1s, .max = 12s};

// Same as Serf, which also reconnects to members that have failed.
constexpr auto kForgetAfter = 24h;
// One member that responds introduces all others, so it is sufficient to remember some.
constexpr std::size_t kMaxTargets = 256;

}  // namespace

JoinPolicy::JoinPolicy(const std::vector<std::string>& seeds, std::uint64_t random_seed)
    : random_(random_seed) {
  set_seeds(seeds);
}

void JoinPolicy::set_seeds(const std::vector<std::string>& seeds) {
  for (auto& [address, target] : targets_) target.is_seed = false;
  for (const auto& seed : seeds) targets_[seed].is_seed = true;
  std::erase_if(targets_,
                [](const auto& entry) { return !entry.second.is_seed && !entry.second.forget_at; });
}

void JoinPolicy::member_joined(const std::string& address) {
  present_.insert(address);
  const auto target = targets_.find(address);
  if (target == targets_.end()) return;
  target->second.forget_at.reset();
  if (!target->second.is_seed) targets_.erase(target);
}

void JoinPolicy::member_left(TimePoint now, const std::string& address, bool failed) {
  if (const auto one = present_.find(address); one != present_.end()) present_.erase(one);
  auto target = targets_.find(address);
  if (target == targets_.end()) {
    if (!failed || at_limit(Limit::failed_members, targets_.size() >= kMaxTargets)) return;
    target = targets_.try_emplace(address).first;
  }
  if (failed) target->second.forget_at = now + kForgetAfter;
  target->second.responded = false;
  target->second.attempts = 0;
  target->second.due = now + delay_after(0);
}

std::vector<std::string> JoinPolicy::take_due(TimePoint now) {
  std::erase_if(targets_, [now](const auto& entry) {
    const auto& forget_at = entry.second.forget_at;
    return !entry.second.is_seed && forget_at && *forget_at <= now;
  });
  std::vector<std::string> due;
  for (auto& [address, target] : targets_) {
    if (!is_waiting(address, target) || target.due > now) continue;
    target.pending = true;
    due.push_back(address);
  }
  return due;
}

bool JoinPolicy::contacted(TimePoint now, const std::string& address, bool responded) {
  const auto found = targets_.find(address);
  if (found == targets_.end()) return false;
  auto& target = found->second;
  target.pending = false;
  // After a partition, the first contact only makes both sides refute that they are dead. The next
  // one, soon after it, joins them.
  if (target.responded != responded) target.attempts = 0;
  target.responded = responded;
  ++target.attempts;
  target.due = now + delay_after(target.attempts);
  return target.attempts == 1;
}

std::optional<TimePoint> JoinPolicy::wakeup() const {
  std::optional<TimePoint> next;
  for (const auto& [address, target] : targets_)
    if (is_waiting(address, target)) next = std::min(next.value_or(target.due), target.due);
  return next;
}

bool JoinPolicy::has_tried_all(unsigned times) const {
  return std::all_of(targets_.begin(), targets_.end(), [this, times](const auto& entry) {
    const auto& [address, target] = entry;
    return present_.contains(address) || target.responded || target.attempts >= times;
  });
}

Duration JoinPolicy::delay_after(unsigned attempts) {
  const auto delay = kBackoff.after(attempts < kQuickAttempts ? 1 : attempts - kQuickAttempts + 2);
  return std::chrono::duration_cast<Duration>(delay * (0.75 + random_.uniform() / 2));
}

}  // namespace goakt::cluster
