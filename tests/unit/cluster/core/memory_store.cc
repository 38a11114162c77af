#include "tests/unit/cluster/core/memory_store.h"

#include <charconv>

namespace goakt::cluster {

class MemoryStore::Watch final : public StoreWatch {
 public:
  explicit Watch(std::shared_ptr<Sink> sink) : sink_(std::move(sink)) {}

  ~Watch() override {
    MutexLock lock(sink_->mutex);
    sink_->on_change = nullptr;
  }

 private:
  std::shared_ptr<Sink> sink_;
};

void MemoryStore::Sink::report(const StoreChange& change) {
  MutexLock lock(mutex);
  if (on_change) on_change(change);
}

MemoryStore::MemoryStore(Clock& clock) : clock_(clock) {}

MemoryStore::~MemoryStore() = default;

void MemoryStore::get(std::string key, Callback<std::optional<StoreEntry>> done) {
  const auto inside = strand_->enter();
  erase_expired();
  std::optional<StoreEntry> entry;
  if (items_.contains(key)) entry = current(key);
  finish(std::move(done), std::move(entry));
}

void MemoryStore::create(std::string key, std::string value, Duration ttl,
                         Callback<StoreWrite> done) {
  const auto inside = strand_->enter();
  erase_expired();
  if (items_.contains(key)) return finish(std::move(done), StoreWrite{false, current(key)});
  if (ttl != Duration::zero()) expiries_[key] = {ttl, clock_.now() + ttl};
  finish(std::move(done), write(key, std::move(value)));
}

void MemoryStore::replace(std::string key, std::string value, Expected expected,
                          Callback<StoreWrite> done) {
  const auto inside = strand_->enter();
  erase_expired();
  StoreEntry entry = current(key);
  if (entry.version == 0 || !expected.is_met_by(entry))
    return finish(std::move(done), StoreWrite{false, std::move(entry)});
  finish(std::move(done), write(key, std::move(value)));
}

void MemoryStore::remove(std::string key, Expected expected, Callback<StoreWrite> done) {
  const auto inside = strand_->enter();
  erase_expired();
  StoreEntry entry = current(key);
  const bool applied = entry.version == 0 || expected.is_met_by(entry);
  if (applied && entry.version != 0) {
    erase(key);
    entry = current(key);
  }
  finish(std::move(done), StoreWrite{applied, std::move(entry)});
}

void MemoryStore::renew(std::string key, Callback<bool> done) {
  const auto inside = strand_->enter();
  erase_expired();
  const auto expiry = expiries_.find(key);
  if (expiry != expiries_.end()) expiry->second.at = clock_.now() + expiry->second.ttl;
  finish(std::move(done), expiry != expiries_.end());
}

void MemoryStore::list(std::string prefix, Callback<std::vector<StoreEntry>> done) {
  const auto inside = strand_->enter();
  erase_expired();
  std::vector<StoreEntry> entries;
  for (auto item = items_.lower_bound(prefix);
       item != items_.end() && item->first.starts_with(prefix); ++item)
    entries.push_back(current(item->first));
  finish(std::move(done), std::move(entries));
}

void MemoryStore::increment(std::string key, Callback<std::uint64_t> done) {
  const auto inside = strand_->enter();
  erase_expired();
  const std::string text = current(key).value;
  std::uint64_t count = 0;
  std::from_chars(text.data(), text.data() + text.size(), count);
  write(key, std::to_string(++count));
  finish(std::move(done), count);
}

std::unique_ptr<StoreWatch> MemoryStore::watch(std::string prefix, WatchedChanges changes,
                                               std::function<void(const StoreChange&)> on_change) {
  auto sink = std::make_shared<Sink>();
  sink->prefix = std::move(prefix);
  sink->changes = changes;
  {
    MutexLock lock(sink->mutex);
    sink->on_change = std::move(on_change);
  }
  const auto inside = strand_->enter();
  std::erase_if(sinks_, [](const auto& other) { return other.use_count() == 1; });
  sinks_.push_back(sink);
  strand_->output([sink] { sink->report({}); });
  return std::make_unique<Watch>(std::move(sink));
}

void MemoryStore::expire() {
  const auto inside = strand_->enter();
  erase_expired();
}

void MemoryStore::clear() {
  const auto inside = strand_->enter();
  items_.clear();
  expiries_.clear();
  last_version_ = 0;
  for (const auto& sink : sinks_) strand_->output([sink] { sink->report({}); });
}

std::function<void()> MemoryStore::back_up() {
  const auto inside = strand_->enter();
  return [this, items = items_, expiries = expiries_, version = last_version_] {
    const auto inside = strand_->enter();
    items_ = items;
    expiries_ = expiries;
    last_version_ = version;
    for (auto& [key, expiry] : expiries_) expiry.at = clock_.now() + expiry.ttl;
    for (const auto& sink : sinks_) strand_->output([sink] { sink->report({}); });
  };
}

StoreEntry MemoryStore::current(const std::string& key) const {
  const auto item = items_.find(key);
  if (item == items_.end()) return {.key = key, .value = {}};
  return {.key = key, .value = item->second.value, .version = item->second.version};
}

StoreWrite MemoryStore::write(const std::string& key, std::string value) {
  Item& item = items_[key];
  item.value = std::move(value);
  item.version = ++last_version_;
  publish({StoreChange::Kind::written, current(key)});
  return {true, current(key)};
}

void MemoryStore::erase(const std::string& key) {
  items_.erase(key);
  expiries_.erase(key);
  publish({StoreChange::Kind::removed, {key, {}, ++last_version_}});
}

void MemoryStore::erase_expired() {
  const TimePoint now = clock_.now();
  std::vector<std::string> expired;
  for (const auto& [key, expiry] : expiries_)
    if (expiry.at <= now) expired.push_back(key);
  for (const std::string& key : expired) erase(key);
}

void MemoryStore::publish(const StoreChange& change) {
  for (const auto& sink : sinks_) {
    if (!change.entry.key.starts_with(sink->prefix)) continue;
    if (sink->changes == WatchedChanges::all || change.kind == StoreChange::Kind::removed)
      strand_->output([sink, change] { sink->report(change); });
  }
}

}  // namespace goakt::cluster
