#include "goakt/actor/ports/handle_table.h"

#include "goakt/actor/ports/remote_cell.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace goakt {

namespace {

constexpr std::size_t kMaxHandleShards = 32;
// Smaller shards would fill too unevenly.
constexpr std::size_t kMinHandlesOfShard = 512;
// A handle that is used once needs two steps, so the table shrinks after a flood.
constexpr int kHandleEvictionSteps = 4;

}  // namespace

HandleTable::HandleTable(const RemoteAccess& runtime, std::size_t capacity, Use use)
    : runtime_(runtime),
      shards_(std::clamp<std::size_t>(capacity / kMinHandlesOfShard, 1, kMaxHandleShards)),
      shard_capacity_(capacity / shards_.size()),
      use_(use) {}

Result<Pid> HandleTable::find_or_add(const std::string& key,
                                     const std::function<Result<RemoteActor>()>& make) {
  Shard& shard = shard_of(key);
  MutexLock lock(shard.mutex);
  if (const auto known = shard.handles.find(key); known != shard.handles.end()) {
    internal::mark_used(known->second);
    return known->second;
  }
  const TimePoint now = runtime_.clock().now();
  evict(shard, now);
  evict_kept(shard, now);
  // Handles that are pinned or in use cannot be evicted, and a peer can ask for any number of them.
  constexpr std::size_t kMaxExcess = 1'000'000;
  const std::size_t counted = shard.handles.size() - std::min(shard.kept.size(), kept_capacity());
  if (at_limit(Limit::handles, counted >= shard_capacity_ + kMaxExcess / shards_.size()))
    return fail(ErrorCode::invalid_argument, "too many handles of remote actors are in use");
  GOAKT_TRY(RemoteActor actor, make());
  GOAKT_TRY(const Pid handle,
            runtime_.handles().make_pid(std::move(actor.address), std::move(actor.route)));
  shard.queue.push_back({&shard.handles.emplace(key, handle).first->first, now});
  return handle;
}

void HandleTable::detach(const std::unordered_set<const RemoteRoute*>& routes,
                         const std::shared_ptr<RemoteRoute>& stand_in) {
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    for (const auto& [key, handle] : shard.handles)
      internal::detach_route(handle, routes, stand_in);
  }
}

void HandleTable::attach(const std::string& key, const RemoteRoute& stand_in,
                         const std::shared_ptr<RemoteRoute>& route) {
  Shard& shard = shard_of(key);
  MutexLock lock(shard.mutex);
  if (const auto known = shard.handles.find(key); known != shard.handles.end())
    internal::attach_route(known->second, stand_in, route);
}

void HandleTable::evict(Shard& shard, TimePoint now) {
  for (int step = 0; step < kHandleEvictionSteps && shard.queue.size() >= shard_capacity_; ++step) {
    if (now - shard.queue.front().queued < kMinIdleTime) return;
    using Verdict = WaitingSenders::Verdict;
    const Verdict verdict = use_ == Use::receivers
                                ? Verdict::marked
                                : waiting_senders_.judge(runtime_, shard.queue.front().queued, now);
    if (verdict == Verdict::pending) return;
    const auto oldest = shard.handles.find(*shard.queue.front().key);
    shard.queue.pop_front();
    if (verdict == Verdict::unknown || internal::is_kept_handle(oldest->second))
      shard.kept.push_back({&oldest->first, now});
    else if (at_limit(Limit::unused_handles, internal::release_if_unused(oldest->second)))
      shard.handles.erase(oldest);
    else
      shard.queue.push_back({&oldest->first, now});
  }
}

void HandleTable::evict_kept(Shard& shard, TimePoint now) {
  const std::size_t capacity = kept_capacity();
  for (int step = 0; step < kHandleEvictionSteps && shard.kept.size() > capacity; ++step) {
    if (now - shard.kept.front().queued < kMinIdleTime) return;
    const auto oldest = shard.handles.find(*shard.kept.front().key);
    shard.kept.pop_front();
    if (!at_limit(Limit::kept_handles, internal::release_if_unused(oldest->second))) {
      shard.kept.push_back({&oldest->first, now});
      continue;
    }
    shard.handles.erase(oldest);
    if (!has_warned_.exchange(true))
      runtime_.options().logger.warn(
          "handles of remote actors fill a quarter of the memory; the least recently used ones now "
          "behave as if their actors had stopped");
  }
}

std::size_t HandleTable::kept_capacity() const {
  const std::uint64_t limit = runtime_.handles().memory_limit();
  return limit == 0 ? SIZE_MAX : limit / 4 / kBytesPerHandle / shards_.size();
}

}  // namespace goakt
