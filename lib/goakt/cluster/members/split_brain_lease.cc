#include "goakt/cluster/members/split_brain_lease.h"

#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kSplitBrainLeaseKey = "goaktd.split-brain";

}  // namespace

SplitBrainLease::SplitBrainLease(std::shared_ptr<Store> store, Duration timeout)
    : timeout_(timeout), engine_(std::move(store)) {
  if (engine_) store_.emplace(*engine_);
}

SplitBrainLease::~SplitBrainLease() {
  if (store_) store_->close();
}

void SplitBrainLease::request(const std::string& member, TimePoint now) {
  {
    MutexLock lock(mutex_);
    if (is_busy_ || now < next_) return;
    is_busy_ = true;
    next_ = now + timeout_ / 8;
  }
  if (is_held(now)) return renew(now);
  const std::string prefix = member + "/";
  store_->create(kSplitBrainLeaseKey, prefix + std::to_string(now.time_since_epoch().count()),
                 3 * timeout_, [this, prefix, now](const Result<StoreWrite>& written) {
                   // The entry of an earlier split may not have expired yet.
                   if (written && !written->applied && written->entry.value.starts_with(prefix))
                     return renew(now);
                   finish(now, written && written->applied);
                 });
}

void SplitBrainLease::renew(TimePoint since) {
  store_->renew(kSplitBrainLeaseKey,
                [this, since](const Result<bool>& exists) { finish(since, exists && *exists); });
}

void SplitBrainLease::finish(TimePoint since, bool is_own) {
  MutexLock lock(mutex_);
  is_busy_ = false;
  if (is_own) held_until_ = since + timeout_ * 3 / 2;
}

TimePoint SplitBrainLease::held_until() const {
  MutexLock lock(mutex_);
  return held_until_;
}

}  // namespace goakt::cluster
