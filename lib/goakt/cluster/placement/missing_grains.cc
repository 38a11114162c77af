#include "goakt/cluster/placement/missing_grains.h"

#include "goakt/cluster/timing.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

void MissingGrains::add(const GrainId& id, Cause cause, TimePoint now) {
  MutexLock lock(mutex_);
  if (is_closed_) return;
  const auto [entry, is_new] = entries_.try_emplace(id, Entry{Grain{id}});
  entry->second.is_outdated = true;
  if (cause == Cause::displaced) entry->second.grain = {.id = id, .has_left_here = true};
  if (is_new) schedule({.id = id, .is_retry = cause == Cause::start_failed}, now);
}

std::vector<MissingGrains::Grain> MissingGrains::list() const {
  MutexLock lock(mutex_);
  std::vector<Grain> grains;
  for (const auto& [id, entry] : entries_) grains.push_back(entry.grain);
  return grains;
}

bool MissingGrains::is_handing_over(unsigned attempts) const {
  MutexLock lock(mutex_);
  return std::ranges::any_of(entries_, [&](const auto& entry) {
    return entry.second.grain.has_left_here && entry.second.grain.failures < attempts;
  });
}

void MissingGrains::set_listener(std::function<void()> listener) {
  MutexLock lock(mutex_);
  listener_ = std::move(listener);
}

void MissingGrains::close() {
  MutexLock lock(mutex_);
  listener_ = nullptr;
  is_closed_ = true;
}

TimePoint MissingGrains::next_due() const {
  MutexLock lock(mutex_);
  return due_.empty() ? TimePoint::max() : due_.begin()->first;
}

std::vector<MissingGrains::Attempt> MissingGrains::take_due(TimePoint now) {
  MutexLock lock(mutex_);
  std::vector<Attempt> attempts;
  while (!due_.empty() && due_.begin()->first <= now) {
    attempts.push_back(std::move(due_.extract(due_.begin()).mapped()));
    entries_.at(attempts.back().id).is_outdated = false;
  }
  return attempts;
}

void MissingGrains::finish(Attempt attempt, const Status& outcome, TimePoint now) {
  MutexLock lock(mutex_);
  Entry& entry = entries_.at(attempt.id);
  if (!outcome) {
    ++entry.grain.failures;
    entry.grain.reason = outcome.error().message();
  } else if (!entry.is_outdated) {
    entries_.erase(attempt.id);
    return;
  }
  attempt.is_retry = true;
  attempt.follows_timeout = !outcome && outcome.error().code() == ErrorCode::request_timeout;
  schedule(std::move(attempt), now);
}

void MissingGrains::schedule(Attempt attempt, TimePoint now) {
  Duration& waited = entries_.at(attempt.id).waited;
  const Duration delay = attempt.is_retry
                             ? read_interval(kMinReadInterval + waited, kRetryReadInterval)
                             : Duration::zero();
  waited += delay;
  const auto added = due_.emplace(now + delay, std::move(attempt));
  if (listener_ && (added == due_.begin() || delay == Duration::zero())) listener_();
}

}  // namespace goakt::cluster
