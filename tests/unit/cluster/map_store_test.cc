#include "goakt/cluster/store/io/map_store.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "tests/unit/cluster/core/store_contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace map_store_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;
using store_contract::wait;

namespace {

constexpr std::size_t kPartitions = 23;
// Longer than a busy machine needs.
constexpr Duration kTimeout = 30s;

void pass(Duration time) {
  std::this_thread::sleep_for(time);
}

// Members of a distributed map in this process, and the store of each.
class Cluster {
 public:
  explicit Cluster(std::size_t size, std::size_t quorum = 1) {
    dmap::MapServiceOptions options;
    options.config.partitions = kPartitions;
    options.config.member_quorum = quorum;
    options.config.balance_interval = 20ms;
    options.config.call_timeout = kTimeout;
    for (std::size_t i = 0; i < size; ++i) {
      services_.push_back(*dmap::MapService::open(options));
      records_.push_back(dmap::MemberRecord::make(services_[i]->local().to_string(),
                                                  static_cast<std::int64_t>(i + 1), "{}"));
      stores_.push_back(std::make_unique<MapStore>(
          services_[i], MapStoreOptions{kPartitions, kTimeout, kTimeout}));
    }
    for (std::size_t i = 0; i < size; ++i) services_[i]->run(records_[i]);
    for (std::size_t i = 0; i < size; ++i) announce(i);
    for (const auto& service : services_) service->start();
    if (quorum > size) return;
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (!is_settled() && std::chrono::steady_clock::now() < limit) pass(5ms);
    REQUIRE(is_settled());
  }

  ~Cluster() {
    for (const auto& service : services_) service->stop();
  }

  const std::shared_ptr<dmap::MapService>& service(std::size_t member) { return services_[member]; }

  MapStore& operator[](std::size_t member) { return *stores_[member]; }

  // Ends the member without notice. The others learn of it afterwards.
  void kill(std::size_t member) {
    services_[member]->stop();
    records_[member].name.clear();
    for (std::size_t i = 0; i < services_.size(); ++i)
      if (!records_[i].name.empty()) announce(i);
  }

  std::size_t size() const { return services_.size(); }

  // Returns the number of entries on all members, including backups.
  std::size_t copies() const {
    std::size_t count = 0;
    for (const auto& service : services_)
      for (const dmap::PartitionStatus& partition : service->status().partitions)
        count += partition.primary_entries + partition.backup_entries;
    return count;
  }

 private:
  // Returns true if all members have the same routing table, in which each of them owns partitions
  // and no entries are being moved.
  bool is_settled() const {
    std::set<std::uint64_t> epochs;
    std::set<std::string> owners;
    for (const auto& service : services_) {
      const dmap::MapStatus status = service->status();
      if (!status.is_ready) return false;
      epochs.insert(status.epoch);
      for (const dmap::PartitionStatus& partition : status.partitions) {
        if (partition.owners.size() != 1) return false;
        owners.insert(partition.owners.front());
      }
    }
    return epochs.size() == 1 && owners.size() == services_.size();
  }

  // Tells a member which others there are.
  void announce(std::size_t member) {
    std::vector<dmap::MemberRecord> others;
    for (std::size_t i = 0; i < records_.size(); ++i)
      if (i != member && !records_[i].name.empty()) others.push_back(records_[i]);
    services_[member]->set_members(std::move(others));
  }

  std::vector<std::shared_ptr<dmap::MapService>> services_;
  std::vector<dmap::MemberRecord> records_;
  std::vector<std::unique_ptr<MapStore>> stores_;
};

// Passes each call to the next member, so that a call sees the changes of another member. Entries
// with a ttl always use the same one, because it renews them.
class AlternatingStore final : public Store {
 public:
  explicit AlternatingStore(Cluster& cluster) : cluster_(cluster) {}

  void get(std::string key, Callback<std::optional<StoreEntry>> done) override {
    next().get(std::move(key), std::move(done));
  }

  void create(std::string key, std::string value, Duration ttl,
              Callback<StoreWrite> done) override {
    Store& store = ttl == Duration::zero() ? next() : cluster_[0];
    store.create(std::move(key), std::move(value), ttl, [done](Result<StoreWrite> written) {
      if (!written) std::fprintf(stderr, "CREATE %s\n", written.error().message().c_str());
      done(std::move(written));
    });
  }

  void replace(std::string key, std::string value, Expected expected,
               Callback<StoreWrite> done) override {
    next().replace(std::move(key), std::move(value), expected, std::move(done));
  }

  void remove(std::string key, Expected expected, Callback<StoreWrite> done) override {
    next().remove(std::move(key), expected, std::move(done));
  }

  void renew(std::string key, Callback<bool> done) override {
    cluster_[0].renew(std::move(key), std::move(done));
  }

  void list(std::string prefix, Callback<std::vector<StoreEntry>> done) override {
    next().list(std::move(prefix), std::move(done));
  }

  void increment(std::string key, Callback<std::uint64_t> done) override {
    next().increment(std::move(key), std::move(done));
  }

  std::unique_ptr<StoreWatch> watch(std::string, WatchedChanges,
                                    std::function<void(const StoreChange&)>) override {
    return nullptr;
  }

 private:
  Store& next() { return cluster_[calls_++ % cluster_.size()]; }

  Cluster& cluster_;
  std::atomic<std::size_t> calls_{0};
};

ErrorCode error_of_get(Store& store, const std::string& key) {
  const auto entry = wait<std::optional<StoreEntry>>([&](auto done) { store.get(key, done); });
  return entry ? ErrorCode::internal : entry.error().code();
}

}  // namespace

TEST_CASE("the store in the distributed map satisfies the contract with one member") {
  Cluster cluster(1);
  store_contract::check(cluster[0], cluster[0], pass, 3s);
}

TEST_CASE("the store in the distributed map satisfies the contract with three members") {
  Cluster cluster(3);
  AlternatingStore store(cluster);
  store_contract::check(store, cluster[1], pass, 3s);
}

TEST_CASE("a member finds the guard of a write in its backup, until the guard is removed") {
  Cluster cluster(2);
  int writes = 0;
  const auto count_finders = [&] {
    int finders = 0;
    for (std::size_t member = 0; member < cluster.size(); ++member) {
      const std::string key = "key-" + std::to_string(writes++);
      const auto written = wait<StoreWrite>(
          [&](auto done) { cluster[member].put_guarded(key, "value", 0, "guard", done); });
      REQUIRE((written && written->applied));
      CHECK(written->guard != StoreWrite::Guard::missing);
      if (written->guard == StoreWrite::Guard::present) ++finders;
    }
    return finders;
  };
  CHECK(count_finders() == 0);
  const auto guard =
      wait<StoreWrite>([&](auto done) { cluster[0].create("guard", "exists", {}, done); });
  REQUIRE(guard);
  CHECK(count_finders() == 1);
  REQUIRE(
      wait<StoreWrite>([&](auto done) { cluster[1].remove("guard", guard->entry.version, done); }));
  CHECK(count_finders() == 0);
}

TEST_CASE("a partition that is larger than a reply is listed in pages") {
  Cluster cluster(2);
  const std::string value(dmap::kListPageBytes * 3 / 4, 'x');
  std::set<std::string> keys;
  for (int i = 0; keys.size() * value.size() <= dmap::kMaxRequest; ++i) {
    const std::string key = "key-" + std::to_string(i);
    if (dmap::hash_key(kMapName, key) % kPartitions != 0) continue;
    REQUIRE(wait<StoreWrite>([&](auto done) { cluster[0].create(key, value, {}, done); }));
    keys.insert(key);
  }
  for (std::size_t member = 0; member < cluster.size(); ++member) {
    const auto entries =
        wait<std::vector<StoreEntry>>([&](auto done) { cluster[member].list("key-", done); });
    REQUIRE(entries);
    CHECK(std::ranges::equal(*entries, keys, {}, &StoreEntry::key));
  }
}

TEST_CASE("entries survive the crash of a member, and keep their versions") {
  constexpr std::size_t kEntries = 100;
  Cluster cluster(3);
  std::vector<StoreEntry> written;
  for (std::size_t i = 0; i < kEntries; ++i) {
    auto created = wait<StoreWrite>(
        [&](auto done) { cluster[1].create("key-" + std::to_string(i), "value", {}, done); });
    REQUIRE(created);
    written.push_back(created->entry);
  }
  // Entries that were written while the members joined get their backups later.
  const auto limit = std::chrono::steady_clock::now() + 60s;
  while (cluster.copies() != 2 * kEntries && std::chrono::steady_clock::now() < limit) pass(5ms);
  REQUIRE(cluster.copies() == 2 * kEntries);
  cluster.kill(0);
  for (const StoreEntry& entry : written) {
    // Until the members agree about the new owners, a call may fail.
    const auto deadline = std::chrono::steady_clock::now() + 60s;
    Result<StoreWrite> second = fail(ErrorCode::internal);
    while (!second && std::chrono::steady_clock::now() < deadline)
      second =
          wait<StoreWrite>([&](auto done) { cluster[2].create(entry.key, "other", {}, done); });
    REQUIRE(second);
    CHECK_FALSE(second->applied);
    CHECK(second->entry == entry);
  }
}

TEST_CASE("for GoAkt 4.6, a record is replaced and removed only under its lock") {
  Cluster cluster(2);
  // The lock is not waited for, while the other requests have all the time that they need.
  const auto send = [&](std::string request, Duration, goakt::Callback<dmap::Reply> done) {
    cluster.service(0)->call(std::move(request), kTimeout, std::move(done));
  };
  MapStore store(send, {.partitions = kPartitions,
                        .read_timeout = kTimeout,
                        .write_timeout = 1ms,
                        .goakt_version = GoaktVersion::v4_6});
  const auto as_go_node = [&](std::initializer_list<std::string_view> request) {
    const auto reply = wait<dmap::Reply>([&](auto done) {
      cluster.service(1)->call(dmap::encode_request(request), kTimeout, done);
    });
    REQUIRE(reply);
    REQUIRE_FALSE(reply->is_error());
    return reply->text;
  };
  const auto create = [&](const std::string& key) {
    const auto created = wait<StoreWrite>([&](auto done) { store.create(key, "1", {}, done); });
    REQUIRE((created && created->applied));
    return created->entry.version;
  };
  const auto replace = [&](const std::string& key, Version version) {
    return wait<StoreWrite>([&](auto done) { store.replace(key, "2", version, done); });
  };
  const auto remove = [&](const std::string& key, Version version) {
    return wait<StoreWrite>([&](auto done) { store.remove(key, version, done); });
  };

  for (const std::string kind : {"actor", "grain"}) {
    const std::string key = kind + "s::a/b";
    const std::string lock = kind + "-locks::a/b";
    std::string token = as_go_node({"dm.lock", kMapName, lock, "0"});
    const Version version = create(key);
    for (const auto& refused : {replace(key, version), remove(key, version)})
      CHECK((!refused && refused.error().is(ErrorCode::unreachable)));
    as_go_node({"dm.unlock", kMapName, lock, token});

    const auto replaced = replace(key, version);
    REQUIRE((replaced && replaced->applied));
    const auto outdated = remove(key, version);
    CHECK((outdated && !outdated->applied));
    // The lock is free again, and a store for earlier releases ignores it.
    token = as_go_node({"dm.lock", kMapName, lock, "0"});
    const auto removed =
        wait<StoreWrite>([&](auto done) { cluster[0].remove(key, replaced->entry.version, done); });
    CHECK((removed && removed->applied));
  }
  // The key of its lock would be too long.
  const std::string longest = "actors::" + std::string(247, 'x');
  const auto removed = remove(longest, create(longest));
  CHECK((removed && removed->applied));
}

TEST_CASE("errors of the distributed map are those of a store") {
  {
    Cluster cluster(1);
    const auto created = wait<StoreWrite>(
        [&](auto done) { cluster[0].create(std::string(256, 'x'), "", {}, done); });
    REQUIRE_FALSE(created);
    CHECK(created.error().code() == ErrorCode::invalid_argument);
    cluster.kill(0);
    CHECK(error_of_get(cluster[0], "x") != ErrorCode::internal);
  }
  Cluster few(1, 2);
  CHECK(error_of_get(few[0], "x") == ErrorCode::cluster_quorum);
}

}  // namespace map_store_test
