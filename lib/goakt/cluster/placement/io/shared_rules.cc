#include "goakt/cluster/placement/io/shared_rules.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/cluster/store/store.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kRulesKey = "goaktd.placement";
constexpr std::size_t kMaxRulesBytes = 512 << 10;
constexpr int kUpdateAttempts = 10;

// An invalid entry counts as empty, so that the next change repairs it.
PlacementRules rules_in(const StoreEntry& entry) {
  if (entry.version == 0) return {};
  PlacementRules rules = PlacementRules::decode(entry.value).value_or(PlacementRules());
  // Merges require that each rule has a stamp, and those that release 1.2 has written have none.
  rules.stamp(PlacementRules(rules), {}, 1);
  return rules;
}

std::uint64_t wall_milliseconds() {
  const auto time = SystemClock::instance().wall().time_since_epoch();
  return static_cast<std::uint64_t>(std::chrono::floor<std::chrono::milliseconds>(time).count());
}

}  // namespace

class SharedRules::Cache {
 public:
  std::shared_ptr<const PlacementRules> get() const {
    MutexLock lock(mutex_);
    return rules_;
  }

  // With `previous`, does nothing unless that is still the cached value: a slow read must not undo
  // a later write.
  void set(const StoreEntry& entry, const PlacementRules* previous = nullptr) {
    MutexLock lock(mutex_);
    if (previous != nullptr && previous != rules_.get()) return;
    if (entry != entry_) {
      entry_ = entry;
      const PlacementRules stored = rules_in(entry);
      PlacementRules merged = stored;
      merged.merge(*rules_);
      is_ahead_ = merged != stored;
      rules_ = std::make_shared<const PlacementRules>(std::move(merged));
    }
    needs_repair = is_ahead_;
  }

  std::atomic<bool> is_refreshing{false};
  // Only a response of the store sets it, so that no repair is tried during an outage.
  std::atomic<bool> needs_repair{false};

 private:
  mutable Mutex mutex_;
  StoreEntry entry_ GOAKT_GUARDED_BY(mutex_);
  // `rules_` has changes that `entry_` lacks.
  bool is_ahead_ GOAKT_GUARDED_BY(mutex_) = false;
  std::shared_ptr<const PlacementRules> rules_ GOAKT_GUARDED_BY(mutex_) =
      std::make_shared<const PlacementRules>();
};

SharedRules::SharedRules(std::shared_ptr<Store> store)
    : store_(std::move(store)),
      cache_(std::make_shared<Cache>()),
      writer_(std::to_string(Rng::entropy() >> 16)) {}

std::shared_ptr<const PlacementRules> SharedRules::cached() const {
  return cache_->get();
}

void SharedRules::refresh() {
  if (cache_->is_refreshing.exchange(true)) return;
  store_->get(kRulesKey, [cache = cache_, previous = cached()](const auto& entry) {
    if (entry) cache->set(entry->value_or(StoreEntry()), previous.get());
    cache->is_refreshing = false;
  });
}

Result<PlacementRules> SharedRules::read() {
  return coro::block_on([&] { return fetch(); });
}

coro::Task<Result<PlacementRules>> SharedRules::fetch() {
  const auto previous = cached();
  GOAKT_CO_TRY(const auto stored, co_await store_->get(kRulesKey));
  const StoreEntry entry = stored.value_or(StoreEntry());
  cache_->set(entry, previous.get());
  co_return merged_with(entry);
}

PlacementRules SharedRules::merged_with(const StoreEntry& entry) const {
  PlacementRules rules = rules_in(entry);
  rules.merge(*cached());
  return rules;
}

coro::Task<> SharedRules::repair() {
  if (!cache_->needs_repair.exchange(false)) co_return;
  const Change write_back = [](PlacementRules&) { return true; };
  // After a failure, the next refresh finds the difference again.
  static_cast<void>(co_await apply(write_back));
}

Result<bool> SharedRules::update(const Change& change) {
  return coro::block_on([&] { return apply(change); });
}

coro::Task<Result<bool>> SharedRules::apply(Change change) {
  auto stored = co_await store_->get(kRulesKey);
  if (!stored) co_return unexpected(std::move(stored).error());
  StoreEntry entry = stored->value_or(StoreEntry());
  for (int attempt = 0; attempt < kUpdateAttempts; ++attempt) {
    const PlacementRules before = merged_with(entry);
    PlacementRules rules = before;
    ++rules.revision;
    const std::size_t limit = std::max(kMaxRulesBytes, rules.encode().size());
    if (!change(rules)) co_return false;
    rules.stamp(before, writer_, wall_milliseconds());
    const std::string value = rules.encode();
    // A merge may exceed the limit. It must still be possible to store it, and to remove rules.
    if (at_limit(Limit::placement_rules,
                 value.size() > limit && rules.stamps.size() >= before.stamps.size()))
      co_return unexpected(Error(ErrorCode::invalid_argument,
                                 "the placement rules would have " + std::to_string(value.size()) +
                                     " bytes; the limit is " + std::to_string(kMaxRulesBytes))
                               .with_hint("use roles instead of many pins"));
    auto write = store_->put(kRulesKey, value, entry.version);
    auto written = co_await write;
    if (!written) co_return unexpected(std::move(written).error());
    entry = written->entry;
    cache_->set(entry);
    if (written->applied) co_return true;
  }
  co_return fail(ErrorCode::request_timeout, "other members keep changing the placement rules");
}

}  // namespace goakt::cluster
