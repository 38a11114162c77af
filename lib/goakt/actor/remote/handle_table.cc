#include "goakt/actor/remote/handle_table.h"

#include "goakt/actor/remote/remote_cell.h"
#include "goakt/base/limits.h"

#include <utility>

namespace goakt {

Result<Pid> HandleTable::find_or_add(const std::string& key,
                                     const std::function<Result<RemoteActor>()>& make) {
  MutexLock lock(mutex_);
  if (const auto known = handles_.find(key); known != handles_.end()) {
    internal::mark_used(known->second);
    return known->second;
  }
  const TimePoint now = runtime_.clock().now();
  evict(now);
  // Handles that are pinned or in use cannot be evicted, and a peer can ask for any number of them.
  constexpr std::size_t kMaxExcess = 1'000'000;
  if (at_limit(Limit::handles, handles_.size() >= capacity_ + kMaxExcess))
    return fail(ErrorCode::invalid_argument, "too many handles of remote actors are in use");
  GOAKT_TRY(RemoteActor actor, make());
  GOAKT_TRY(const Pid handle, runtime_.make_pid(std::move(actor.address), std::move(actor.route)));
  queue_.push_back({&handles_.emplace(key, handle).first->first, now});
  return handle;
}

void HandleTable::evict(TimePoint now) {
  // A handle that is used once needs two steps, so the table shrinks after a flood.
  constexpr int kSteps = 4;
  for (int step = 0; step < kSteps && handles_.size() >= capacity_; ++step) {
    if (now - queue_.front().queued < kMinIdleTime) return;
    const auto oldest = handles_.find(*queue_.front().key);
    queue_.pop_front();
    if (at_limit(Limit::unused_handles, internal::release_if_unused(oldest->second)))
      handles_.erase(oldest);
    else
      queue_.push_back({&oldest->first, now});
  }
}

}  // namespace goakt
