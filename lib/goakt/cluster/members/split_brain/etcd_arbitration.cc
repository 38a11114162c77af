#include "goakt/base/mutex.h"
#include "goakt/cluster/members/split_brain/arbitration.h"

#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kSplitBrainLeaseKey = "goaktd.split-brain";

// Decides a network partition by means of a lease in etcd, which at most one member can hold. The
// lease is requested only during a partition. It is left to expire and is never released, so that
// the losing side cannot acquire it right after the winning side.
class EtcdArbitration final : public Arbitration {
 public:
  EtcdArbitration(const ResolverNode& node, coro::Strand& strand, std::shared_ptr<Store> store)
      : Arbitration(node), strand_(strand), store_(std::move(store)) {}

  // No other member can hold the lease until more than a timeout after that time.
  TimePoint end_of_lease() const override {
    MutexLock lock(mutex_);
    return held_until_;
  }

  void request_lease() override {
    // A node that has paused would get the lease when the side that has won no longer needs it.
    if ((!node_.is_active() && !node_.has_lease) || bid() == Bid::none) return;
    strand_.output([this, id = node_.voters.self().id, now = node_.now] { request(id, now); });
  }

 private:
  // Acquires or renews the lease, unless a request is in flight or was just made. This and the
  // following functions run outside of the strand.
  void request(const std::string& member, TimePoint now) {
    MutexLock lock(mutex_);
    if (is_busy_ || now < next_) return;
    is_busy_ = true;
    next_ = now + node_.timeout / 8;
    const bool has_entry = std::exchange(has_earlier_entry_, false) || now < held_until_;
    lock.unlock();
    if (has_entry)
      return store_->renew(kSplitBrainLeaseKey, [this, now](const Result<bool>& exists) {
        finish(now, exists && *exists);
      });
    const std::string prefix = member + "/";
    store_->create(kSplitBrainLeaseKey, prefix + std::to_string(now.time_since_epoch().count()),
                   3 * node_.timeout, [this, prefix, now](const Result<StoreWrite>& written) {
                     if (written && !written->applied && written->entry.value.starts_with(prefix))
                       return on_earlier_entry();
                     finish(now, written && written->applied);
                   });
  }

  // The entry of an earlier split has not expired yet. The next request renews it, because the
  // store may call this while it is being destroyed.
  void on_earlier_entry() {
    MutexLock lock(mutex_);
    is_busy_ = false;
    has_earlier_entry_ = true;
    next_ = TimePoint::min();
  }

  void finish(TimePoint since, bool is_own) {
    MutexLock lock(mutex_);
    is_busy_ = false;
    if (is_own) held_until_ = since + node_.timeout * 3 / 2;
  }

  coro::Strand& strand_;
  mutable Mutex mutex_;
  bool is_busy_ GOAKT_GUARDED_BY(mutex_) = false;
  bool has_earlier_entry_ GOAKT_GUARDED_BY(mutex_) = false;
  TimePoint next_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  TimePoint held_until_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  const std::shared_ptr<Store> store_;  // last: its destructor completes the open calls
};

}  // namespace

std::unique_ptr<Arbitration> make_etcd_arbitration(const ResolverNode& node, coro::Strand& strand,
                                                   std::shared_ptr<Store> store) {
  return std::make_unique<EtcdArbitration>(node, strand, std::move(store));
}

}  // namespace goakt::cluster
