#include "goakt/durable/storage/event_watchers.h"

namespace goakt::storage {

EventWatchers::Watch EventWatchers::watch(std::string id, std::function<void()> recorded) {
  MutexLock lock(mutex_);
  const auto entry = watchers_.emplace(std::move(id), std::move(recorded));
  lock.unlock();
  return Watch(this, [this, entry](void*) {
    MutexLock erasing(mutex_);
    watchers_.erase(entry);
  });
}

void EventWatchers::on_commit(const Ids& ids) {
  if (const auto relay = relay_.get()) relay(ids);
  notify(ids);
}

bool EventWatchers::notify(const Ids& ids) {
  MutexLock lock(mutex_);
  for (const std::string& id : ids)
    for (auto [entry, end] = watchers_.equal_range(id); entry != end; ++entry) entry->second();
  return !watchers_.empty();
}

}  // namespace goakt::storage
