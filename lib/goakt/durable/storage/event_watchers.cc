#include "goakt/durable/storage/event_watchers.h"

namespace goakt::storage {

EventWatchers::Watch EventWatchers::watch(std::string id, std::function<void()> recorded) {
  MutexLock lock(table_->mutex);
  const auto entry = table_->watchers.emplace(std::move(id), std::move(recorded));
  lock.unlock();
  return Watch(this, [table = table_, entry](void*) {
    MutexLock erasing(table->mutex);
    table->watchers.erase(entry);
  });
}

void EventWatchers::on_commit(const Ids& ids) {
  if (const auto relay = relay_.get()) relay(ids);
  notify(ids);
}

bool EventWatchers::notify(const Ids& ids) {
  MutexLock lock(table_->mutex);
  for (const std::string& id : ids)
    for (auto [entry, end] = table_->watchers.equal_range(id); entry != end; ++entry)
      entry->second();
  return !table_->watchers.empty();
}

}  // namespace goakt::storage
