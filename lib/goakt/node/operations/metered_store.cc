#include "goakt/node/operations/metered_store.h"

#include <chrono>

namespace goakt::operations {

template <class T>
Callback<T> MeteredStore::metered(Call call, Callback<T> done) const {
  return [meter = meter_, call, begin = SystemClock::instance().now(),
          done = std::move(done)](Result<T> result) {
    const std::chrono::duration<double> took = SystemClock::instance().now() - begin;
    {
      MutexLock lock(meter->mutex);
      Calls& calls = meter->calls[call];
      if (!result) ++calls.errors;
      calls.seconds.add(took.count());
    }
    done(std::move(result));
  };
}

MeteredStore::AllCalls MeteredStore::calls() const {
  MutexLock lock(meter_->mutex);
  return meter_->calls;
}

void MeteredStore::get(std::string key, Callback<std::optional<cluster::StoreEntry>> done) {
  store_->get(std::move(key), metered(kGet, std::move(done)));
}

void MeteredStore::create(std::string key, std::string value, Duration ttl,
                          Callback<cluster::StoreWrite> done) {
  store_->create(std::move(key), std::move(value), ttl, metered(kWrite, std::move(done)));
}

void MeteredStore::create_expiring(std::string key, std::string value, Duration ttl,
                                   Callback<cluster::StoreWrite> done) {
  store_->create_expiring(std::move(key), std::move(value), ttl, metered(kWrite, std::move(done)));
}

void MeteredStore::replace(std::string key, std::string value, cluster::Expected expected,
                           Callback<cluster::StoreWrite> done) {
  store_->replace(std::move(key), std::move(value), std::move(expected),
                  metered(kWrite, std::move(done)));
}

void MeteredStore::put_guarded(std::string key, std::string value, cluster::Expected expected,
                               std::string guard, Callback<cluster::StoreWrite> done) {
  store_->put_guarded(std::move(key), std::move(value), std::move(expected), std::move(guard),
                      metered(kWrite, std::move(done)));
}

void MeteredStore::remove(std::string key, cluster::Expected expected,
                          Callback<cluster::StoreWrite> done) {
  store_->remove(std::move(key), std::move(expected), metered(kWrite, std::move(done)));
}

void MeteredStore::renew(std::string key, Callback<bool> done) {
  store_->renew(std::move(key), metered(kRenew, std::move(done)));
}

void MeteredStore::list(std::string prefix, Callback<std::vector<cluster::StoreEntry>> done) {
  store_->list(std::move(prefix), metered(kList, std::move(done)));
}

void MeteredStore::scan(cluster::StoreScan request, Callback<cluster::StorePage> done) {
  store_->scan(std::move(request), metered(kList, std::move(done)));
}

void MeteredStore::checksum(std::size_t partition, cluster::OwnerLabel owner,
                            Callback<std::optional<std::uint64_t>> done) {
  store_->checksum(partition, owner, std::move(done));
}

void MeteredStore::increment(std::string key, Callback<std::uint64_t> done) {
  store_->increment(std::move(key), metered(kWrite, std::move(done)));
}

std::unique_ptr<cluster::StoreWatch> MeteredStore::watch(
    std::string prefix, cluster::WatchedChanges changes,
    std::function<void(const cluster::StoreChange&)> on_change) {
  return store_->watch(std::move(prefix), changes, std::move(on_change));
}

}  // namespace goakt::operations
