#include "goakt/cluster/placement/io/shared_rules.h"

#include "goakt/base/mutex.h"
#include "goakt/base/pending_call.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr const char* kRulesKey = "goaktd.placement";
constexpr std::size_t kMaxRulesBytes = 128 << 10;
constexpr int kUpdateAttempts = 10;

// The version is 0 if there are no rules.
Result<StoreEntry> get_rules_entry(Store& store) {
  auto found = begin_call<std::optional<StoreEntry>>(
      [&](auto done) { store.get(kRulesKey, std::move(done)); });
  GOAKT_TRY(const auto entry, found.get());
  return entry.value_or(StoreEntry());
}

// An invalid entry counts as empty, so that the next change repairs it.
PlacementRules rules_in(const StoreEntry& entry) {
  if (entry.version == 0) return {};
  return PlacementRules::decode(entry.value).value_or(PlacementRules());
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
    if (entry == entry_ || (previous != nullptr && previous != rules_.get())) return;
    entry_ = entry;
    rules_ = std::make_shared<const PlacementRules>(rules_in(entry));
  }

  std::atomic<bool> is_refreshing{false};

 private:
  mutable Mutex mutex_;
  StoreEntry entry_ GOAKT_GUARDED_BY(mutex_);
  std::shared_ptr<const PlacementRules> rules_ GOAKT_GUARDED_BY(mutex_) =
      std::make_shared<const PlacementRules>();
};

SharedRules::SharedRules(std::shared_ptr<Store> store)
    : store_(std::move(store)), cache_(std::make_shared<Cache>()) {}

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
  const auto previous = cached();
  GOAKT_TRY(const StoreEntry entry, get_rules_entry(*store_));
  cache_->set(entry, previous.get());
  return rules_in(entry);
}

Result<bool> SharedRules::update(const std::function<bool(PlacementRules&)>& change) {
  GOAKT_TRY(StoreEntry entry, get_rules_entry(*store_));
  for (int attempt = 0; attempt < kUpdateAttempts; ++attempt) {
    PlacementRules rules = rules_in(entry);
    ++rules.revision;
    if (!change(rules)) return false;
    const std::string value = rules.encode();
    if (value.size() > kMaxRulesBytes)
      return unexpected(Error(ErrorCode::invalid_argument,
                              "the placement rules would have " + std::to_string(value.size()) +
                                  " bytes; the limit is " + std::to_string(kMaxRulesBytes))
                            .with_hint("use roles instead of many pins"));
    auto pending = begin_call<StoreWrite>([&](auto done) {
      if (entry.version == 0) return store_->create(kRulesKey, value, {}, std::move(done));
      store_->replace(kRulesKey, value, entry.version, std::move(done));
    });
    GOAKT_TRY(const StoreWrite written, pending.get());
    entry = written.entry;
    cache_->set(entry);
    if (written.applied) return true;
  }
  return fail(ErrorCode::request_timeout, "other members keep changing the placement rules");
}

}  // namespace goakt::cluster
