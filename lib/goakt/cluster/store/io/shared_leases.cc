#include "goakt/cluster/store/io/shared_leases.h"

#include <bit>
#include <cstdint>
#include <utility>

namespace goakt::cluster {

void SharedLeases::get(Duration ttl, Callback<etcd::LeaseId> done) {
  using std::chrono::seconds;
  const auto exact = static_cast<std::uint64_t>(std::chrono::ceil<seconds>(ttl).count());
  const seconds rounded(static_cast<seconds::rep>(std::bit_ceil(exact)));
  const TimePoint now = clock_.now();
  MutexLock lock(mutex_);
  Lease& lease = leases_[rounded];
  if (now < lease.usable_until) {
    const etcd::LeaseId id = lease.id;
    lock.unlock();
    return done(id);
  }
  lease.waiting.push_back(std::move(done));
  if (lease.waiting.size() > 1) return;
  lock.unlock();
  // The lease takes new entries for this long, and lasts that much longer than they need.
  const seconds window = rounded / 4;
  client_.grant(rounded + window, [this, rounded, until = now + window](Result<etcd::LeaseId> id) {
    on_granted(rounded, until, id);
  });
}

void SharedLeases::on_granted(std::chrono::seconds ttl, TimePoint usable_until,
                              const Result<etcd::LeaseId>& granted) {
  MutexLock lock(mutex_);
  const Lease next = granted ? Lease{*granted, usable_until} : Lease();
  const Lease previous = std::exchange(leases_[ttl], next);
  lock.unlock();
  for (const Callback<etcd::LeaseId>& done : previous.waiting) {
    if (granted)
      done(*granted);
    else
      done(unexpected(granted.error().clone()));
  }
}

void SharedLeases::forget(etcd::LeaseId id) {
  MutexLock lock(mutex_);
  for (auto& [ttl, lease] : leases_)
    if (lease.id == id) lease.usable_until = TimePoint::min();
}

}  // namespace goakt::cluster
