#include "goakt/actor/internal/dispatch/work_meter.h"

#include <algorithm>
#include <cmath>
#include <functional>

namespace goakt::internal {

namespace {

constexpr std::size_t kMaxMeterEntries = 4 * WorkMeter::kTracked;
// An actor with a smaller share of one worker is forgotten.
constexpr double kNegligibleShare = 1e-5;

// Returns the fraction of an average that is left after that time.
double retained_after(Duration time) {
  return std::exp(-std::chrono::duration<double>(time) / WorkMeter::kTimeConstant);
}

NodeWork after_idling(const NodeWork& work, Duration time) {
  const double retained = retained_after(time);
  return {work.load * retained, work.utilization * retained};
}

}  // namespace

WorkMeter::WorkMeter(std::size_t workers) : workers_(static_cast<double>(workers)) {
  entries_.reserve(kMaxMeterEntries);
}

void WorkMeter::add(const Sample& sample, TimePoint from, TimePoint to) {
  MutexLock lock(mutex_);
  from = std::max(from, sampled_until_);
  if (to <= from) return;
  const Duration idle = idle_time(from);
  const Duration covered = std::min<Duration>(to - from, kLongestSample);
  sampled_until_ = to;
  elapsed_ += idle + covered;

  const double weight = 1 - retained_after(covered);
  const auto approach = [&](double& average, std::size_t actors) {
    average += (static_cast<double>(actors) / workers_ - average) * weight;
  };
  work_ = after_idling(work_, idle);
  approach(work_.load, sample.running + sample.runnable);
  approach(work_.utilization, sample.running);
  for (const Key& actor : sample.actors) {
    if (entries_.size() == kMaxMeterEntries) compact(entries_, elapsed_);
    entries_.push_back({{actor, weight}, elapsed_});
  }
}

NodeWork WorkMeter::work(TimePoint idle_until) const {
  MutexLock lock(mutex_);
  return after_idling(work_, idle_time(idle_until));
}

std::vector<WorkMeter::Share> WorkMeter::busiest(TimePoint idle_until) const {
  MutexLock lock(mutex_);
  std::vector<Entry> entries = entries_;
  const Duration time = elapsed_ + idle_time(idle_until);
  lock.unlock();
  compact(entries, time);
  return {entries.begin(), entries.end()};
}

// Leaves one entry for each of the kTracked busiest actors, the busiest first.
void WorkMeter::compact(std::vector<Entry>& entries, Duration time) {
  std::ranges::sort(entries, {}, &Entry::actor);
  std::size_t count = 0;
  for (const Entry& entry : entries) {
    const double workers = entry.workers * retained_after(time - entry.time);
    if (count != 0 && entries[count - 1].actor == entry.actor)
      entries[count - 1].workers += workers;
    else
      entries[count++] = {{entry.actor, workers}, time};
  }
  entries.resize(count);
  std::erase_if(entries, [](const Entry& entry) { return entry.workers < kNegligibleShare; });
  std::ranges::sort(entries, std::greater(), &Entry::workers);
  entries.resize(std::min(entries.size(), kTracked));
}

Duration WorkMeter::idle_time(TimePoint until) const {
  return std::max(until, sampled_until_) - sampled_until_;
}

}  // namespace goakt::internal
