#include "goakt/cluster/placement/io/shared_rules.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/problem/text_with_hint.h"
#include "goakt/base/random.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kRulesKey = "goaktd.placement";
constexpr int kUpdateAttempts = 10;
constexpr std::chrono::seconds kRulesBackupTimeout{2};
constexpr std::chrono::seconds kRulesBackupInterval{1};
// A restore or a failover of the database replaces the backup without notice.
constexpr std::chrono::minutes kRulesBackupRecheck{1};

std::uint64_t wall_milliseconds() {
  const auto time = SystemClock::instance().wall().time_since_epoch();
  return static_cast<std::uint64_t>(std::chrono::floor<std::chrono::milliseconds>(time).count());
}

struct RuleBudget {
  const char* contents;
  std::size_t bytes;
  const char* remedy;
  PlacementRules (*part_of)(const PlacementRules&);

  // The result must not depend on who has changed a rule or on whether a schedule is paused, or
  // resuming one could exceed the budget. So each rule counts with a stamp of the usual length.
  std::size_t used_by(const PlacementRules& rules) const {
    PlacementRules part = part_of(rules);
    for (auto& [reference, schedule] : part.schedules) schedule.is_paused = false;
    part.stamp(PlacementRules(), std::string(15, '0'), 1'000'000'000'000);
    return part.encode().size();
  }

  Error error(const char* verb, std::size_t used) const {
    return Error(ErrorCode::invalid_argument, std::string("the ") + contents + " " + verb + " " +
                                                  std::to_string(used) + " bytes; their limit is " +
                                                  std::to_string(bytes))
        .with_hint(remedy);
  }
};

// Their sum must fit into a request to etcd, which has at most 1.5 MiB. Members of release 3.0 add
// nothing to rules of 512 KiB in all, so the schedules alone must stay well below that.
constexpr RuleBudget kRuleBudgets[] = {
    {"stored schedules", 384 << 10,
     "remove some with goaktctl schedule cancel, first those with large messages; use reminders of "
     "durable grains instead of many schedules",
     [](const PlacementRules& all) { return PlacementRules{.schedules = all.schedules}; }},
    {"pins and policies", 512 << 10,
     "remove some with goaktctl placement unpin; use roles instead of many pins",
     [](const PlacementRules& all) {
       return PlacementRules{.policies = all.policies, .pins = all.pins};
     }},
    {"cordons and weights", 128 << 10,
     "remove those of former nodes with goaktctl placement apply; keep the reasons short",
     [](const PlacementRules& all) {
       return PlacementRules{.weights = all.weights, .cordons = all.cordons};
     }},
};

// A part that is too large already may stay so, and may shrink.
Status check_rule_budgets(const PlacementRules& before, const PlacementRules& after) {
  for (const RuleBudget& budget : kRuleBudgets) {
    if (budget.part_of(before) == budget.part_of(after)) continue;
    const std::size_t used = budget.used_by(after);
    if (at_limit(Limit::placement_rules, used > budget.bytes && used > budget.used_by(before)))
      return unexpected(budget.error("would have", used));
  }
  return {};
}

std::string exceeded_budgets(const PlacementRules& rules) {
  std::string text;
  for (const RuleBudget& budget : kRuleBudgets)
    if (const std::size_t used = budget.used_by(rules); used > budget.bytes)
      text += (text.empty() ? "" : "; ") + text_with_hint(budget.error("have", used));
  return text;
}

}  // namespace

PlacementRules stored_rules(std::string_view text) {
  if (text.empty()) return {};
  PlacementRules rules = PlacementRules::decode(text).value_or(PlacementRules());
  // Merges require that each rule has a stamp, and those that release 1.2 has written have none.
  rules.stamp(PlacementRules(rules), {}, 1);
  return rules;
}

class SharedRules::Cache {
 public:
  std::shared_ptr<const PlacementRules> get() const {
    MutexLock lock(mutex_);
    return rules_;
  }

  // Returns null unless an entry with the same version is certain to have the same value.
  std::shared_ptr<const StoreEntry> comparable_entry() const {
    MutexLock lock(mutex_);
    return is_comparable_ ? entry_ : nullptr;
  }

  // An etcd that was restored during an outage uses its versions again.
  void note_outage() {
    MutexLock lock(mutex_);
    is_comparable_ = false;
  }

  // Returns the rules of `entry`, merged with the cached ones.
  PlacementRules merged_with(const StoreEntry& entry) const {
    MutexLock lock(mutex_);
    const auto own = rules_;
    const bool is_merged = entry == *entry_;
    lock.unlock();
    if (is_merged) return *own;
    PlacementRules rules = stored_rules(entry.value);
    rules.merge(*own);
    return rules;
  }

  // With `previous`, does nothing unless that is still the cached value: a slow read must not undo
  // a later write.
  void set(const StoreEntry& entry, const PlacementRules* previous = nullptr) {
    MutexLock lock(mutex_);
    if (previous != nullptr && previous != rules_.get()) return;
    is_comparable_ = entry.version != 0;
    if (entry != *entry_) {
      entry_ = std::make_shared<const StoreEntry>(entry);
      const PlacementRules stored = stored_rules(entry.value);
      PlacementRules merged = stored;
      merged.merge(*rules_);
      is_ahead_ = merged != stored;
      replace_rules(std::move(merged));
    }
    needs_repair = is_ahead_;
  }

  void merge_backup(const PlacementRules& backup) {
    MutexLock lock(mutex_);
    backup_revision_ = backup.revision;
    backup_error_.clear();
    PlacementRules merged = *rules_;
    merged.merge(backup);
    if (merged == *rules_) return;
    is_ahead_ = true;
    replace_rules(std::move(merged));
  }

  void set_backup_error(const Error& error) {
    MutexLock lock(mutex_);
    backup_error_ = error.message();
  }

  bool is_backed_up() const {
    MutexLock lock(mutex_);
    return backup_revision_ == rules_->revision;
  }

  std::string backup_problem() const {
    MutexLock lock(mutex_);
    return backup_revision_.value_or(0) == rules_->revision ? "" : backup_error_;
  }

  std::string budget_problem() const {
    MutexLock lock(mutex_);
    return budget_problem_;
  }

  std::atomic<bool> is_refreshing{false};
  // Only a response of the store sets it, so that no repair is tried during an outage.
  std::atomic<bool> needs_repair{false};

 private:
  void replace_rules(PlacementRules rules) GOAKT_REQUIRES(mutex_) {
    budget_problem_ = exceeded_budgets(rules);
    rules_ = std::make_shared<const PlacementRules>(std::move(rules));
  }

  mutable Mutex mutex_;
  std::shared_ptr<const StoreEntry> entry_ GOAKT_GUARDED_BY(mutex_) =
      std::make_shared<const StoreEntry>();
  bool is_comparable_ GOAKT_GUARDED_BY(mutex_) = false;
  // No value until the backup has been read.
  std::optional<std::uint64_t> backup_revision_ GOAKT_GUARDED_BY(mutex_);
  std::string backup_error_ GOAKT_GUARDED_BY(mutex_);
  // `rules_` has changes that `entry_` lacks.
  bool is_ahead_ GOAKT_GUARDED_BY(mutex_) = false;
  std::shared_ptr<const PlacementRules> rules_ GOAKT_GUARDED_BY(mutex_) =
      std::make_shared<const PlacementRules>();
  // It is kept, because measuring `rules_` encodes them, and they are inspected more often than
  // they change.
  std::string budget_problem_ GOAKT_GUARDED_BY(mutex_);
};

SharedRules::SharedRules(std::shared_ptr<Store> store, OwnRules own, RulesBackup backup,
                         Executor timers)
    : store_(std::move(store)),
      own_(std::move(own)),
      backup_(std::move(backup)),
      timers_(std::move(timers)),
      cache_(std::make_shared<Cache>()),
      writer_(std::to_string(Rng::entropy() >> 16)) {}

std::shared_ptr<const PlacementRules> SharedRules::cached() const {
  return cache_->get();
}

std::string SharedRules::budget_problem() const {
  return cache_->budget_problem();
}

coro::Task<Result<std::shared_ptr<const StoreEntry>>> SharedRules::load() {
  const auto previous = cached();
  std::shared_ptr<const StoreEntry> entry = cache_->comparable_entry();
  if (entry) {
    auto comparison = store_->is_unchanged(entry);
    Result<bool> is_same = co_await comparison;
    if (!is_same) {
      cache_->note_outage();
      co_return unexpected(std::move(is_same).error());
    }
    if (!*is_same) entry.reset();
  }
  if (!entry) {
    GOAKT_CO_TRY(auto stored, co_await store_->get(kRulesKey));
    entry = std::make_shared<const StoreEntry>(std::move(stored).value_or(StoreEntry()));
  }
  cache_->set(*entry, previous.get());
  co_return entry;
}

coro::Task<> SharedRules::refresh() {
  if (cache_->is_refreshing.exchange(true)) co_return;
  auto loading = load();
  static_cast<void>(co_await loading);
  cache_->is_refreshing = false;
}

Result<PlacementRules> SharedRules::read() {
  return coro::block_on([&] { return fetch(); });
}

coro::Task<Result<PlacementRules>> SharedRules::fetch() {
  auto loading = load();
  GOAKT_CO_TRY(const auto entry, co_await loading);
  co_return cache_->merged_with(*entry);
}

coro::Task<> SharedRules::repair() {
  if (!cache_->needs_repair.exchange(false)) co_return;
  const Change write_back = [](PlacementRules&) { return true; };
  // After a failure, the next refresh finds the difference again.
  static_cast<void>(co_await apply(write_back));
}

void SharedRules::sync_backup(Callback<void> done) {
  const auto first = std::make_shared<Completion<>>(std::move(done));
  timers_(kRulesBackupTimeout, [cache = cache_, first] {
    if (first->is_done()) return;
    cache->set_backup_error(
        Error(ErrorCode::request_timeout, "the database or the disk does not respond"));
    first->finish(fail(ErrorCode::request_timeout));
  });
  backup_(cached(), [cache = cache_, first](Result<PlacementRules> backup) {
    if (backup) {
      cache->merge_backup(*backup);
      first->finish({});
    } else {
      cache->set_backup_error(backup.error());
      first->finish(unexpected(std::move(backup).error()));
    }
  });
}

coro::Task<> SharedRules::await_backup() {
  auto exchange =
      coro::Strand::current().call_posted<void>(std::bind_front(&SharedRules::sync_backup, this));
  // backup_problem() reports a failure, and keep_backup_current() retries.
  static_cast<void>(co_await exchange);
}

coro::Task<> SharedRules::keep_backup_current() {
  coro::Strand& strand = coro::Strand::current();
  TimePoint checked = strand.now();
  for (;;) {
    co_await strand.sleep(kRulesBackupInterval);
    const bool rechecks = cached()->revision != 0 && strand.now() - checked >= kRulesBackupRecheck;
    if (cache_->is_backed_up() && !rechecks) continue;
    checked = strand.now();
    co_await await_backup();
  }
}

std::string SharedRules::backup_problem() const {
  return cache_->backup_problem();
}

Result<bool> SharedRules::update(const Change& change) {
  return coro::block_on([&] { return apply(change); });
}

coro::Task<Result<bool>> SharedRules::apply(Change change) {
  const auto previous = cached();
  auto stored = co_await store_->get(kRulesKey);
  if (!stored) co_return unexpected(std::move(stored).error());
  StoreEntry entry = stored->value_or(StoreEntry());
  for (int attempt = 0; attempt < kUpdateAttempts; ++attempt) {
    const PlacementRules before = cache_->merged_with(entry);
    PlacementRules rules = before;
    ++rules.revision;
    if (!change(rules)) {
      // Another member may have made this very change, and the caller goes on with cached().
      cache_->set(entry, previous.get());
      co_return false;
    }
    GOAKT_CO_CHECK(check_rule_budgets(before, rules));
    rules.stamp(before, writer_, wall_milliseconds());
    auto write = store_->put(kRulesKey, rules.encode(), entry.version);
    auto written = co_await write;
    if (!written) co_return unexpected(std::move(written).error());
    entry = written->entry;
    cache_->set(entry);
    if (!written->applied) continue;
    if (rules.revision != before.revision) co_await await_backup();
    co_return true;
  }
  co_return fail(ErrorCode::request_timeout, "other members keep changing the placement rules");
}

}  // namespace goakt::cluster
