#include "goakt/durable/storage/event_watchers.h"

#include "goakt/base/hash.h"

namespace goakt::storage {

std::uint32_t EventWatchers::hash_of(std::string_view id) {
  return static_cast<std::uint32_t>(stable_hash(id));
}

EventWatchers::Watch EventWatchers::watch(std::string id, std::function<void()> recorded) {
  MutexLock lock(table_->mutex);
  const bool changes_filter =
      table_->watchers.size() <= kMaxFilterSize && !table_->watchers.contains(id);
  const auto entry = table_->watchers.emplace(std::move(id), std::move(recorded));
  lock.unlock();
  if (const auto relay = relay_.get(); relay && changes_filter) relay->revoke_filter();
  return Watch(this, [table = table_, entry](void*) {
    MutexLock erasing(table->mutex);
    table->watchers.erase(entry);
  });
}

std::optional<EventWatchers::Filter> EventWatchers::filter() const {
  MutexLock lock(table_->mutex);
  if (table_->watchers.size() > kMaxFilterSize) return {};
  Filter hashes;
  for (const auto& watcher : table_->watchers) hashes.push_back(hash_of(watcher.first));
  return hashes;
}

void EventWatchers::on_commit(const Ids& ids) {
  if (const auto relay = relay_.get()) relay->announce(ids);
  notify(ids);
}

bool EventWatchers::on_announcement(const Ids& ids) {
  ++announcements_;
  return notify(ids);
}

bool EventWatchers::notify(const Ids& ids) {
  MutexLock lock(table_->mutex);
  for (const std::string& id : ids)
    for (auto [entry, end] = table_->watchers.equal_range(id); entry != end; ++entry)
      entry->second();
  return !table_->watchers.empty();
}

}  // namespace goakt::storage
