#include "goakt/cluster/members/split_brain_lease.h"

#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kSplitBrainLeaseKey = "goaktd.split-brain";

}  // namespace

SplitBrainLease::SplitBrainLease(std::shared_ptr<Store> store, Duration timeout)
    : timeout_(timeout), store_(std::move(store)) {}

void SplitBrainLease::request(const std::string& member, TimePoint now) {
  MutexLock lock(mutex_);
  if (is_busy_ || now < next_) return;
  is_busy_ = true;
  next_ = now + timeout_ / 8;
  const bool has_entry = std::exchange(has_earlier_entry_, false) || now < held_until_;
  lock.unlock();
  if (has_entry)
    return store_->renew(kSplitBrainLeaseKey, [this, now](const Result<bool>& exists) {
      finish(now, exists && *exists);
    });
  const std::string prefix = member + "/";
  store_->create(kSplitBrainLeaseKey, prefix + std::to_string(now.time_since_epoch().count()),
                 3 * timeout_, [this, prefix, now](const Result<StoreWrite>& written) {
                   if (written && !written->applied && written->entry.value.starts_with(prefix))
                     return on_earlier_entry();
                   finish(now, written && written->applied);
                 });
}

// The entry of an earlier split has not expired yet. The next request renews it.
void SplitBrainLease::on_earlier_entry() {
  MutexLock lock(mutex_);
  is_busy_ = false;
  has_earlier_entry_ = true;
  next_ = TimePoint::min();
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
