#include "goakt/server/api/user_quota.h"

#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"

#include <map>
#include <string>

namespace goakt::api {

struct UserQuota::Table {
  Mutex mutex;
  // A user without shares has no entry, so the open requests bound its size.
  std::map<std::string, std::size_t> shares GOAKT_GUARDED_BY(mutex);
};

UserQuota::UserQuota(std::size_t capacity)
    : capacity_(capacity), table_(std::make_shared<Table>()) {}

Quota::Share UserQuota::take(std::string_view user) {
  MutexLock lock(table_->mutex);
  const auto entry = table_->shares.try_emplace(std::string(user), 0).first;
  if (at_limit(Limit::user_requests, entry->second >= capacity_)) return nullptr;
  ++entry->second;
  lock.unlock();
  return Quota::Share(table_.get(), [table = table_, entry](void*) {
    MutexLock returning(table->mutex);
    if (--entry->second == 0) table->shares.erase(entry);
  });
}

}  // namespace goakt::api
