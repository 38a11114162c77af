#include "tests/unit/cluster/core/store_contract.h"

#include "goakt/base/mutex.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <future>
#include <optional>
#include <set>
#include <thread>
#include <vector>

namespace store_contract {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

// A Store whose functions wait for their results.
class Waiting {
 public:
  explicit Waiting(Store& store) : store_(store) {}

  std::optional<StoreEntry> get(const std::string& key) {
    return *wait<std::optional<StoreEntry>>([&](auto done) { store_.get(key, done); });
  }

  std::string value(const std::string& key) {
    const auto entry = get(key);
    return entry ? entry->value : "(none)";
  }

  StoreWrite create(const std::string& key, const std::string& value, Duration ttl = {}) {
    return *wait<StoreWrite>([&](auto done) { store_.create(key, value, ttl, done); });
  }

  StoreWrite create_expiring(const std::string& key, const std::string& value, Duration ttl) {
    return *wait<StoreWrite>([&](auto done) { store_.create_expiring(key, value, ttl, done); });
  }

  StoreWrite replace(const std::string& key, const std::string& value, Expected expected) {
    return *wait<StoreWrite>([&](auto done) { store_.replace(key, value, expected, done); });
  }

  StoreWrite put_guarded(const std::string& key, const std::string& value, Expected expected,
                         const std::string& guard) {
    return *wait<StoreWrite>(
        [&](auto done) { store_.put_guarded(key, value, expected, guard, done); });
  }

  StoreWrite remove(const std::string& key, Expected expected) {
    return *wait<StoreWrite>([&](auto done) { store_.remove(key, expected, done); });
  }

  bool renew(const std::string& key) {
    return *wait<bool>([&](auto done) { store_.renew(key, done); });
  }

  std::vector<StoreEntry> list(const std::string& prefix) {
    return *wait<std::vector<StoreEntry>>([&](auto done) { store_.list(prefix, done); });
  }

  // Joins the first pages of all partitions.
  std::vector<StoreEntry> scan(const std::string& prefix) {
    std::vector<StoreEntry> entries;
    StoreScan request{prefix};
    do {
      const auto page = wait<StorePage>([&](auto done) { store_.scan(request, done); });
      CHECK_FALSE(page->has_more);
      entries.insert(entries.end(), page->entries.begin(), page->entries.end());
    } while (++request.partition < store_.partitioning().count);
    std::ranges::sort(entries, {}, &StoreEntry::key);
    return entries;
  }

  std::uint64_t increment(const std::string& key) {
    return *wait<std::uint64_t>([&](auto done) { store_.increment(key, done); });
  }

 private:
  Store& store_;
};

void check_guards(Waiting store) {
  using Guard = StoreWrite::Guard;
  const StoreEntry guard = store.create("guard", "exists").entry;
  const StoreWrite created = store.put_guarded("guarded", "one", 0, "guard");
  CHECK(created.applied);
  CHECK(created.guard != Guard::missing);
  const StoreWrite refused = store.put_guarded("guarded", "two", 0, "guard");
  CHECK_FALSE(refused.applied);
  CHECK(refused.entry == created.entry);
  const bool checks = refused.guard == Guard::present;
  CHECK(refused.guard == (checks ? created.guard : Guard::unchecked));

  INFO("an engine that checks guards writes nothing without one");
  store.remove("guard", guard.version);
  const StoreWrite unguarded = store.put_guarded("guarded", "two", created.entry.version, "guard");
  CHECK(unguarded.guard == (checks ? Guard::missing : Guard::unchecked));
  CHECK(unguarded.applied == !checks);
  CHECK(store.value("guarded") == (checks ? "one" : "two"));
  CHECK(store.remove("guarded", unguarded.entry.version).applied);
}

void check_writes(Waiting store) {
  CHECK_FALSE(store.get("a").has_value());
  const StoreWrite created = store.create("a", "one");
  CHECK(created.applied);
  CHECK(created.entry.version != 0);
  CHECK(store.get("a") == created.entry);

  INFO("a conditional write that fails returns the entry that exists");
  const StoreWrite second = store.create("a", "two");
  CHECK_FALSE(second.applied);
  CHECK(second.entry == created.entry);

  const StoreWrite replaced = store.replace("a", "two", created.entry.version);
  CHECK(replaced.applied);
  CHECK(replaced.entry.version > created.entry.version);
  CHECK(store.get("a") == replaced.entry);
  CHECK_FALSE(store.replace("a", "three", created.entry.version).applied);
  CHECK(store.replace("a", "three", created.entry.version).entry == replaced.entry);
  CHECK_FALSE(store.remove("a", created.entry.version).applied);
  CHECK(store.value("a") == "two");

  CHECK(store.remove("a", replaced.entry.version).applied);
  CHECK(store.value("a") == "(none)");
  CHECK(store.remove("a", replaced.entry.version).applied);
  CHECK_FALSE(store.replace("a", "four", replaced.entry.version).applied);
  CHECK(store.replace("a", "four", replaced.entry.version).entry.version == 0);

  INFO("versions are not used again");
  CHECK(store.create("a", "one").entry.version > replaced.entry.version);
  store.remove("a", store.get("a")->version);
}

void check_bytes(Waiting store) {
  const std::string bytes("\x00\x01\xff\"\\\n", 6);
  CHECK(store.create("bytes/" + bytes, bytes).applied);
  CHECK(store.value("bytes/" + bytes) == bytes);
  CHECK(store.create("empty", "").applied);
  CHECK(store.value("empty") == "");
  const std::string large(300'000, 'x');
  CHECK(store.create("large", large).applied);
  CHECK(store.value("large") == large);
}

void check_lists(Waiting store) {
  for (const char* key : {"list/b", "list/a", "list", "lisu", "list/c"}) store.create(key, key);
  std::vector<std::string> keys;
  for (const StoreEntry& entry : store.list("list/")) {
    CHECK(entry.value == entry.key);
    CHECK(entry.version == store.get(entry.key)->version);
    keys.push_back(entry.key);
  }
  CHECK(keys == std::vector<std::string>{"list/a", "list/b", "list/c"});
  CHECK(store.list("nothing").empty());
  CHECK(store.scan("list/") == store.list("list/"));
}

void check_ttl(Waiting store, const std::function<void(Duration)>& pass, Duration ttl) {
  const auto created = store.create("lease", "x", ttl);
  CHECK(created.applied);
  CHECK(store.create_expiring("expiring", "x", ttl).applied);
  CHECK(store.create_expiring("lasting", "x", 100 * ttl).applied);
  for (int i = 0; i < 4; ++i) {
    pass(ttl / 3);
    CHECK(store.renew("lease"));
  }
  CHECK(store.get("lease") == created.entry);
  // Engines may need some time to notice that an entry has expired.
  for (int i = 0; i < 100 && store.get("lease"); ++i) pass(ttl / 3);
  CHECK_FALSE(store.get("lease").has_value());
  CHECK_FALSE(store.renew("lease"));
  for (int i = 0; i < 100 && store.get("expiring"); ++i) pass(ttl / 3);
  CHECK(store.create_expiring("expiring", "y", 100 * ttl).applied);
  // Entries that expire together do not depend on each other.
  CHECK_FALSE(store.create_expiring("expiring", "z", 100 * ttl).applied);
  CHECK(store.remove("expiring", store.get("expiring")->version).applied);
  CHECK(store.remove("lasting", store.get("lasting").value().version).applied);
  CHECK(store.create("lease", "y", 100 * ttl).applied);
  CHECK(store.renew("lease"));
  CHECK(store.remove("lease", store.get("lease")->version).applied);
  CHECK_FALSE(store.renew("lease"));
}

void check_removal_by_another(Waiting store, Waiting other, Duration ttl) {
  INFO("an entry that another client has removed cannot be renewed");
  const auto created = store.create("removed", "x", 100 * ttl);
  CHECK(store.renew("removed"));
  CHECK(other.remove("removed", created.entry.version).applied);
  CHECK_FALSE(store.renew("removed"));
  CHECK_FALSE(store.get("removed").has_value());
}

void check_concurrency(Store& store) {
  Waiting waiting(store);
  constexpr int kCalls = 300;
  std::vector<std::future<Result<std::uint64_t>>> counts;
  std::vector<std::future<Result<StoreWrite>>> claims;
  const auto start = [&]<class T>(auto& futures, auto call, T) {
    const auto result = std::make_shared<std::promise<Result<T>>>();
    futures.push_back(result->get_future());
    call([result](Result<T> value) { result->set_value(std::move(value)); });
  };
  for (int i = 0; i < kCalls; ++i) {
    start(
        counts, [&](auto done) { store.increment("count", done); }, std::uint64_t());
    // Three claims for each name.
    start(
        claims,
        [&](auto done) {
          store.create("name/" + std::to_string(i / 3), std::to_string(i), {}, done);
        },
        StoreWrite());
  }
  std::set<std::uint64_t> distinct;
  for (auto& count : counts) distinct.insert(*count.get());
  CHECK(distinct.size() == kCalls);
  CHECK(*distinct.rbegin() == kCalls);
  int winners = 0;
  for (int i = 0; i < kCalls; ++i) {
    const auto claim = claims[static_cast<std::size_t>(i)].get();
    winners += claim->applied ? 1 : 0;
    CHECK(claim->applied == (claim->entry.value == std::to_string(i)));
  }
  CHECK(winners == kCalls / 3);
  CHECK(waiting.list("name/").size() == kCalls / 3);
}

// Records the changes that a watch reports, as text.
class Changes {
 public:
  void add(const StoreChange& change) {
    MutexLock lock(mutex_);
    const char* const kinds[] = {"written ", "removed ", "reset"};
    texts_.push_back(kinds[static_cast<int>(change.kind)] + change.entry.key +
                     (change.entry.value.empty() ? "" : "=" + change.entry.value));
    changed_.notify_all();
  }

  bool eventually_are(const std::vector<std::string>& expected) {
    MutexLock lock(mutex_);
    const bool equal =
        changed_.wait_for(lock, 30s, [&]() GOAKT_REQUIRES(mutex_) { return texts_ == expected; });
    if (!equal)
      for (const std::string& text : texts_) MESSAGE(text);
    return equal;
  }

 private:
  Mutex mutex_;
  CondVar changed_;
  std::vector<std::string> texts_ GOAKT_GUARDED_BY(mutex_);
};

void check_watch(Store& store) {
  Waiting waiting(store);
  Changes changes;
  Changes removals;
  auto watch = store.watch("watched/", WatchedChanges::all,
                           [&](const StoreChange& change) { changes.add(change); });
  const auto second = store.watch("watched/", WatchedChanges::removals,
                                  [&](const StoreChange& change) { removals.add(change); });
  if (!watch) return;
  CHECK(changes.eventually_are({"reset"}));
  CHECK(removals.eventually_are({"reset"}));
  const Version version = waiting.create("watched/a", "1").entry.version;
  waiting.create("other", "1");
  waiting.remove("watched/a", waiting.replace("watched/a", "2", version).entry.version);
  CHECK(changes.eventually_are(
      {"reset", "written watched/a=1", "written watched/a=2", "removed watched/a"}));
  CHECK(removals.eventually_are({"reset", "removed watched/a"}));
  watch.reset();
  waiting.create("watched/b", "1");
  CHECK(waiting.value("watched/b") == "1");
  CHECK(changes.eventually_are(
      {"reset", "written watched/a=1", "written watched/a=2", "removed watched/a"}));
}

}  // namespace

void check(Store& store, Store& other, const std::function<void(Duration)>& pass, Duration ttl) {
  check_writes(Waiting(store));
  check_guards(Waiting(store));
  check_bytes(Waiting(store));
  check_lists(Waiting(store));
  check_ttl(Waiting(store), pass, ttl);
  check_removal_by_another(Waiting(store), Waiting(other), ttl);
  check_concurrency(store);
  check_watch(store);
}

}  // namespace store_contract
