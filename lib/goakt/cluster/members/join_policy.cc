#include "goakt/cluster/members/join_policy.h"

#include "goakt/base/backoff.h"
#include "goakt/base/host_port.h"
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
constexpr std::ptrdiff_t kMaxFailedTargets = 256;
// Addresses that refuse at once would otherwise be contacted by the thousand per second.
constexpr Duration kMinSeedAttemptTime = 1s;

// DNS and Kubernetes list a dual-stack machine with an address of each version of IP, of which its
// node uses one. If both counted, no more than half of the seeds could ever respond.
struct SeedCount {
  std::size_t v4 = 0;
  std::size_t v6 = 0;

  void add(const std::string& address) { ++(has_ipv6_host(address) ? v6 : v4); }

  std::size_t nodes() const { return std::max(v4, v6); }
};

}  // namespace

JoinPolicy::JoinPolicy(const std::vector<std::string>& seeds, std::uint64_t random_seed)
    : random_(random_seed) {
  set_seeds(seeds);
}

void JoinPolicy::set_seeds(const std::vector<std::string>& seeds) {
  for (auto& [address, target] : targets_) target.is_seed = false;
  ++seed_lists_;
  for (const auto& seed : seeds) {
    const auto [target, is_new] = targets_.try_emplace(seed);
    target->second.is_seed = true;
    if (is_new) target->second.novelty = seed_lists_;
  }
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
    const auto remembered = std::ranges::count_if(
        targets_, [](const auto& entry) { return entry.second.forget_at.has_value(); });
    if (!failed || at_limit(Limit::failed_members, remembered >= kMaxFailedTargets)) return;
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
  std::erase_if(seed_attempts_, [now](const SeedAttempt& attempt) {
    return attempt.has_ended && attempt.counts_until <= now;
  });
  std::vector<Targets::iterator> due;
  for (auto entry = targets_.begin(); entry != targets_.end(); ++entry)
    if (is_waiting(entry->first, entry->second) && entry->second.due <= now) due.push_back(entry);
  limit_seeds(due);
  std::vector<std::string> addresses;
  for (const Targets::iterator& entry : due) {
    auto& [address, target] = *entry;
    target.pending = true;
    target.novelty = 0;
    if (!target.forget_at) seed_attempts_.push_back({address, now + kMinSeedAttemptTime});
    addresses.push_back(address);
  }
  return addresses;
}

void JoinPolicy::limit_seeds(std::vector<Targets::iterator>& due) {
  const auto is_former_member = [](auto entry) { return entry->second.forget_at.has_value(); };
  const auto room = static_cast<std::ptrdiff_t>(kMaxSeedAttempts - seed_attempts_.size());
  const auto wanted = std::ssize(due) - std::ranges::count_if(due, is_former_member);
  if (!at_limit(Limit::join_attempts, wanted > room)) return;
  const auto seeds = std::partition(due.begin(), due.end(), is_former_member);
  const auto is_older = [](auto a, auto b) { return a->second.novelty < b->second.novelty; };
  std::shuffle(seeds, due.end(), random_);
  for (auto next = seeds; next != seeds + room; ++next)
    if (random_.chance(0.5)) std::iter_swap(next, std::max_element(next, due.end(), is_older));
  due.erase(seeds + room, due.end());
}

bool JoinPolicy::contacted(TimePoint now, const std::string& address, bool responded) {
  const auto attempt = std::ranges::find_if(seed_attempts_, [&address](const SeedAttempt& one) {
    return !one.has_ended && one.address == address;
  });
  if (attempt != seed_attempts_.end()) attempt->has_ended = true;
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
  // When the next seed may be contacted. It is not set while that requires the end of an attempt.
  std::optional<TimePoint> room;
  if (seed_attempts_.size() < kMaxSeedAttempts) room = TimePoint::min();
  for (const SeedAttempt& attempt : seed_attempts_)
    if (attempt.has_ended) room = std::min(room.value_or(TimePoint::max()), attempt.counts_until);
  std::optional<TimePoint> next;
  for (const auto& [address, target] : targets_) {
    if (!is_waiting(address, target) || (!target.forget_at && !room)) continue;
    const TimePoint due = target.forget_at ? target.due : std::max(target.due, *room);
    next = std::min(next.value_or(due), due);
  }
  return next;
}

bool JoinPolicy::has_tried_all(unsigned times) const {
  return std::all_of(targets_.begin(), targets_.end(), [this, times](const auto& entry) {
    const auto& [address, target] = entry;
    return present_.contains(address) || target.responded || target.attempts >= times;
  });
}

std::size_t JoinPolicy::seeds() const {
  SeedCount count;
  for (const auto& [address, target] : targets_)
    if (target.is_seed) count.add(address);
  return count.nodes();
}

std::size_t JoinPolicy::reached_seeds() const {
  SeedCount count;
  for (const auto& [address, target] : targets_)
    if (target.is_seed && (target.responded || present_.contains(address))) count.add(address);
  return count.nodes();
}

Duration JoinPolicy::delay_after(unsigned attempts) {
  const auto delay = kBackoff.after(attempts < kQuickAttempts ? 1 : attempts - kQuickAttempts + 2);
  return std::chrono::duration_cast<Duration>(delay * (0.75 + random_.uniform() / 2));
}

}  // namespace goakt::cluster
