#include "goakt/cluster/store/closable_store.h"

#include <utility>

namespace goakt::cluster {

void ClosableStore::close() {
  MutexLock lock(mutex_);
  is_closed_ = true;
  while (calls_ != 0) changed_.wait(lock);
}

bool ClosableStore::begin() {
  MutexLock lock(mutex_);
  if (is_closed_) return false;
  ++calls_;
  return true;
}

void ClosableStore::end() {
  MutexLock lock(mutex_);
  if (--calls_ == 0) changed_.notify_all();
}

void ClosableStore::get(std::string key, Callback<std::optional<StoreEntry>> done) {
  pass(std::move(done), [&](auto next) { store_.get(std::move(key), std::move(next)); });
}

void ClosableStore::create(std::string key, std::string value, Duration ttl,
                           Callback<StoreWrite> done) {
  pass(std::move(done),
       [&](auto next) { store_.create(std::move(key), std::move(value), ttl, std::move(next)); });
}

void ClosableStore::create_expiring(std::string key, std::string value, Duration ttl,
                                    Callback<StoreWrite> done) {
  pass(std::move(done), [&](auto next) {
    store_.create_expiring(std::move(key), std::move(value), ttl, std::move(next));
  });
}

void ClosableStore::replace(std::string key, std::string value, Expected expected,
                            Callback<StoreWrite> done) {
  pass(std::move(done), [&](auto next) {
    store_.replace(std::move(key), std::move(value), expected, std::move(next));
  });
}

void ClosableStore::remove(std::string key, Expected expected, Callback<StoreWrite> done) {
  pass(std::move(done),
       [&](auto next) { store_.remove(std::move(key), expected, std::move(next)); });
}

void ClosableStore::renew(std::string key, Callback<bool> done) {
  pass(std::move(done), [&](auto next) { store_.renew(std::move(key), std::move(next)); });
}

void ClosableStore::list(std::string prefix, Callback<std::vector<StoreEntry>> done) {
  pass(std::move(done), [&](auto next) { store_.list(std::move(prefix), std::move(next)); });
}

void ClosableStore::increment(std::string key, Callback<std::uint64_t> done) {
  pass(std::move(done), [&](auto next) { store_.increment(std::move(key), std::move(next)); });
}

std::unique_ptr<StoreWatch> ClosableStore::watch(
    std::string prefix, WatchedChanges changes, std::function<void(const StoreChange&)> on_change) {
  if (!begin()) return nullptr;
  auto watch = store_.watch(std::move(prefix), changes, std::move(on_change));
  end();
  return watch;
}

}  // namespace goakt::cluster
