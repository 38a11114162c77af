#include "goakt/cluster/store/io/etcd_store.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

Version version_of(etcd::Revision revision) {
  return static_cast<Version>(revision);
}

etcd::Revision revision_of(Version version) {
  return static_cast<etcd::Revision>(version);
}

}  // namespace

class EtcdStore::Watch final : public StoreWatch, private etcd::WatchListener {
 public:
  Watch(EtcdStore& store, const std::string& prefix, WatchedChanges changes,
        std::function<void(const StoreChange&)> on_change)
      : store_(store),
        on_change_(std::move(on_change)),
        watch_(store.client_.watch(store.prefix_ + prefix, changes == WatchedChanges::removals,
                                   *this)) {}

 private:
  void on_reset() override { on_change_({}); }

  void on_put(const etcd::KeyValue& entry) override {
    on_change_({StoreChange::Kind::written, store_.entry_of(entry)});
  }

  void on_delete(const std::string& key, etcd::Revision revision) override {
    on_change_({StoreChange::Kind::removed,
                store_.entry_of({.key = key, .value = {}, .revision = revision})});
  }

  EtcdStore& store_;
  std::function<void(const StoreChange&)> on_change_;
  etcd::Watch watch_;
};

EtcdStore::EtcdStore(std::unique_ptr<etcd::Api> client, std::string prefix, const Clock& clock)
    : prefix_(std::move(prefix)),
      client_(*client),
      shared_leases_(client_, clock),
      owned_client_(std::move(client)) {}

EtcdStore::~EtcdStore() = default;

StoreEntry EtcdStore::entry_of(const etcd::KeyValue& entry) const {
  return {entry.key.substr(prefix_.size()), entry.value, version_of(entry.revision)};
}

void EtcdStore::get(std::string key, Callback<std::optional<StoreEntry>> done) {
  client_.get(prefix_ + key,
              [this, done = std::move(done)](Result<std::optional<etcd::KeyValue>> found) {
                if (!found) return done(unexpected(std::move(found).error()));
                done(*found ? std::optional(entry_of(**found)) : std::nullopt);
              });
}

void EtcdStore::write(std::string key, std::optional<std::string> value, Expected expected,
                      etcd::LeaseId lease, Callback<StoreWrite> done, const std::string& guard) {
  const std::string full_key = prefix_ + key;
  etcd::Transaction transaction{
      .conditions = {{full_key, revision_of(expected.version), std::move(expected.value)}},
      .writes = {{full_key, value, lease, value && expected.version != 0}}};
  if (!guard.empty())
    transaction.conditions.push_back({prefix_ + guard, etcd::Condition::kAnyRevision});
  client_.commit(std::move(transaction), [this, key = std::move(key), value = std::move(value),
                                          guard, done = std::move(done)](
                                             Result<etcd::TransactionResult> result) {
    if (!result) return done(unexpected(std::move(result).error()));
    StoreWrite written{
        .applied = result->succeeded, .entry = {key, {}, 0}, .is_repeated = result->is_repeated};
    if (result->succeeded && value) written.entry = {key, *value, version_of(result->revision)};
    bool has_guard = result->succeeded;
    for (const etcd::KeyValue& current : result->current) {
      StoreEntry entry = entry_of(current);
      if (entry.key == key)
        written.entry = std::move(entry);
      else
        has_guard = true;
    }
    if (!result->succeeded)
      written.applied =
          written.entry.version == 0 ? !value : written.is_repeated && written.entry.value == value;
    if (!guard.empty())
      written.guard = has_guard ? StoreWrite::Guard::present : StoreWrite::Guard::missing;
    done(std::move(written));
  });
}

void EtcdStore::create(std::string key, std::string value, Duration ttl,
                       Callback<StoreWrite> done) {
  if (ttl == Duration::zero())
    return write(std::move(key), std::move(value), 0, 0, std::move(done));
  client_.grant(
      std::chrono::ceil<std::chrono::seconds>(ttl), [=, this](Result<etcd::LeaseId> lease) {
        if (!lease) return done(unexpected(std::move(lease).error()));
        write(key, value, 0, *lease, [this, key, lease = *lease, done](Result<StoreWrite> written) {
          if (written && written->applied) {
            MutexLock lock(mutex_);
            leases_[key] = lease;
          } else {
            // Also removes the entry if it was written although the response was lost.
            client_.revoke(lease, [](const Status&) {});
          }
          done(std::move(written));
        });
      });
}

void EtcdStore::create_expiring(std::string key, std::string value, Duration ttl,
                                Callback<StoreWrite> done) {
  shared_leases_.get(ttl, [=, this](Result<etcd::LeaseId> lease) {
    if (!lease) return done(unexpected(std::move(lease).error()));
    write(key, value, 0, *lease, [this, lease = *lease, done](Result<StoreWrite> written) {
      if (!written && written.error().is(ErrorCode::address_not_found))
        shared_leases_.forget(lease);
      done(std::move(written));
    });
  });
}

void EtcdStore::replace(std::string key, std::string value, Expected expected,
                        Callback<StoreWrite> done) {
  write(std::move(key), std::move(value), std::move(expected), 0, std::move(done));
}

void EtcdStore::put_guarded(std::string key, std::string value, Expected expected,
                            std::string guard, Callback<StoreWrite> done) {
  write(std::move(key), std::move(value), std::move(expected), 0, std::move(done), guard);
}

void EtcdStore::remove(std::string key, Expected expected, Callback<StoreWrite> done) {
  const etcd::LeaseId lease = lease_of(key);
  write(key, std::nullopt, std::move(expected), 0,
        [this, key, lease, done = std::move(done)](auto written) {
          if (lease != 0 && written && written->applied) {
            forget_lease(key, lease);
            client_.revoke(lease, [](const Status&) {});
          }
          done(std::move(written));
        });
}

void EtcdStore::renew(std::string key, Callback<bool> done) {
  const etcd::LeaseId lease = lease_of(key);
  if (lease == 0) return done(false);
  client_.keep_key_alive(prefix_ + key, lease,
                         [this, key, lease, done = std::move(done)](auto renewal) {
                           if (!renewal) return done(unexpected(std::move(renewal).error()));
                           const bool exists = renewal->is_alive && renewal->lease_of_key == lease;
                           if (!exists) forget_lease(key, lease);
                           done(exists);
                         });
}

etcd::LeaseId EtcdStore::lease_of(const std::string& key) {
  MutexLock lock(mutex_);
  const auto found = leases_.find(key);
  return found == leases_.end() ? 0 : found->second;
}

void EtcdStore::forget_lease(const std::string& key, etcd::LeaseId lease) {
  MutexLock lock(mutex_);
  const auto found = leases_.find(key);
  if (found != leases_.end() && found->second == lease) leases_.erase(found);
}

void EtcdStore::list(std::string prefix, Callback<std::vector<StoreEntry>> done) {
  client_.list(prefix_ + prefix,
               [this, done = std::move(done)](Result<std::vector<etcd::KeyValue>> found) {
                 if (!found) return done(unexpected(std::move(found).error()));
                 std::vector<StoreEntry> entries;
                 for (const etcd::KeyValue& entry : *found) entries.push_back(entry_of(entry));
                 done(std::move(entries));
               });
}

void EtcdStore::scan(StoreScan request, Callback<StorePage> done) {
  constexpr std::size_t kPageEntries = 4'000;
  const std::string after = request.after.empty() ? std::string() : prefix_ + request.after;
  client_.list_after(prefix_ + request.prefix, after, kPageEntries,
                     [this, done = std::move(done)](Result<std::vector<etcd::KeyValue>> found) {
                       if (!found) return done(unexpected(std::move(found).error()));
                       StorePage page{.has_more = found->size() >= kPageEntries};
                       for (const etcd::KeyValue& entry : *found)
                         page.entries.push_back(entry_of(entry));
                       done(std::move(page));
                     });
}

void EtcdStore::increment(std::string key, Callback<std::uint64_t> done) {
  std::vector<Callback<std::uint64_t>> calls;
  {
    MutexLock lock(mutex_);
    Counter& counter = counters_[key];
    counter.waiting.push_back(std::move(done));
    if (std::exchange(counter.is_busy, true)) return;
    calls = std::exchange(counter.waiting, {});
  }
  add(key, std::move(calls));
}

void EtcdStore::add(const std::string& key, std::vector<Callback<std::uint64_t>> calls) {
  etcd::Transaction transaction;
  {
    MutexLock lock(mutex_);
    const Counter& counter = counters_[key];
    transaction.conditions = {{prefix_ + key, counter.revision}};
    transaction.writes = {{prefix_ + key, std::to_string(counter.value + calls.size())}};
  }
  client_.commit(std::move(transaction), [this, key, calls = std::move(calls)](auto result) {
    on_added(key, calls, std::move(result));
  });
}

void EtcdStore::on_added(const std::string& key, std::vector<Callback<std::uint64_t>> calls,
                         Result<etcd::TransactionResult> result) {
  std::uint64_t value = 0;
  std::vector<Callback<std::uint64_t>> next;
  {
    MutexLock lock(mutex_);
    Counter& counter = counters_[key];
    value = counter.value;
    if (result && result->succeeded) {
      counter.value += calls.size();
      counter.revision = result->revision;
    } else if (result) {
      // Another node has changed the counter.
      counter.value = 0;
      counter.revision = 0;
      for (const etcd::KeyValue& current : result->current) {
        const std::string& text = current.value;
        std::from_chars(text.data(), text.data() + text.size(), counter.value);
        counter.revision = current.revision;
      }
      next = std::move(calls);
    }
    if (next.empty()) next = std::exchange(counter.waiting, {});
    if (next.empty()) counter.is_busy = false;
  }
  if (!next.empty()) add(key, std::move(next));
  for (const auto& done : calls) {
    if (result)
      done(++value);
    else
      done(unexpected(result.error().clone()));
  }
}

std::unique_ptr<StoreWatch> EtcdStore::watch(std::string prefix, WatchedChanges changes,
                                             std::function<void(const StoreChange&)> on_change) {
  return std::make_unique<Watch>(*this, prefix, changes, std::move(on_change));
}

}  // namespace goakt::cluster
