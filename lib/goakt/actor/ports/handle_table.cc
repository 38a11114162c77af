#include "goakt/actor/ports/handle_table.h"

#include "goakt/actor/ports/remote_cell.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <utility>

namespace goakt {

namespace {

constexpr std::size_t kMaxHandleShards = 32;
// Smaller shards would fill too unevenly.
constexpr std::size_t kMinHandlesOfShard = 512;
// A handle that is used once needs two steps, so the table shrinks after a flood.
constexpr int kHandleEvictionSteps = 4;
// An actor is probed at most once in this time, which is also the timeout.
constexpr Duration kHandleProbeInterval = std::chrono::minutes(1);

}  // namespace

struct HandleTable::Probe {
  enum class Answer : std::uint8_t { alive_or_open, ended, silence };

  // One denial is not enough, because a node also denies an actor that is starting.
  // As for a death watch, an actor has ended if its node has been unreachable for long.
  bool shows_end() const {
    return (answer == Answer::ended && follows_denial) ||
           (answer == Answer::silence && sent - first_unanswered >= kDeathWatchLifetime);
  }

  TimePoint sent;
  TimePoint first_unanswered;
  bool follows_denial = false;
  std::atomic<Answer> answer{Answer::alive_or_open};
};

HandleTable::HandleTable(const RemoteAccess& runtime, std::size_t capacity, Use use)
    : runtime_(runtime),
      shards_(std::clamp<std::size_t>(capacity / kMinHandlesOfShard, 1, kMaxHandleShards)),
      shard_capacity_(capacity / shards_.size()),
      use_(use),
      kept_(std::make_shared<internal::KeptHandles>(capacity)) {
  MutexLock lock(kept_->mutex);
  kept_->on_refusal = [this] {
    for (Shard& shard : shards_) {
      MutexLock shard_lock(shard.mutex);
      const TimePoint now = runtime_.clock().now();
      evict(shard, now);
      evict_kept(shard, now);
    }
  };
}

HandleTable::~HandleTable() {
  MutexLock lock(kept_->mutex);
  kept_->on_refusal = nullptr;
}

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
  internal::count_when_kept(handle, kept_);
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
      shard.kept.push_back({{&oldest->first, now}});
    else if (at_limit(Limit::unused_handles, internal::release_if_unused(oldest->second)))
      shard.handles.erase(oldest);
    else
      shard.queue.push_back({&oldest->first, now});
  }
}

void HandleTable::evict_kept(Shard& shard, TimePoint now) {
  const std::size_t usual = kept_capacity() / 2;
  for (int step = 0; step < kHandleEvictionSteps && shard.kept.size() > usual; ++step) {
    if (now - shard.kept.front().queued < kMinIdleTime) return;
    const auto oldest = shard.handles.find(*shard.kept.front().key);
    std::shared_ptr<Probe> probe = std::move(shard.kept.front().probe);
    shard.kept.pop_front();
    std::optional<RemoteActor> actor = internal::unused_actor(oldest->second);
    if (actor && probe && probe->shows_end() && internal::release_if_unused(oldest->second)) {
      shard.handles.erase(oldest);
      continue;
    }
    // Another actor may have the address by the time of a use.
    if (!actor)
      probe.reset();
    else if (!probe || now - probe->sent >= kHandleProbeInterval)
      probe = send_probe(*std::move(actor), probe.get(), now);
    shard.kept.push_back({{&oldest->first, now}, std::move(probe)});
  }
}

std::shared_ptr<HandleTable::Probe> HandleTable::send_probe(RemoteActor actor,
                                                            const Probe* previous,
                                                            TimePoint now) const {
  using Answer = Probe::Answer;
  const bool was_silent = previous != nullptr && previous->answer == Answer::silence;
  auto probe = std::make_shared<Probe>();
  probe->sent = now;
  probe->first_unanswered = was_silent ? previous->first_unanswered : now;
  probe->follows_denial = previous != nullptr && previous->answer == Answer::ended;
  // A deactivated grain has ended too. Otherwise the names of the past would fill the table for
  // good.
  const auto on_answer = [probe](const Status& found) {
    if (found) return;
    const Error& error = found.error();
    if (error.is(ErrorCode::actor_not_found) || error.is(ErrorCode::address_not_found) ||
        error.is(ErrorCode::remoting_disabled))
      probe->answer = Answer::ended;
    else if (internal::is_silence(error))
      probe->answer = Answer::silence;
  };
  // A route may use this table.
  runtime_.tasks().after(Duration::zero(), [actor = std::move(actor), on_answer] {
    actor.route->command(actor.address, RemoteCommand::probe, kHandleProbeInterval, on_answer);
  });
  return probe;
}

std::size_t HandleTable::kept_capacity() const {
  return internal::affordable_handles(internal::System::of(runtime_.system())) / shards_.size();
}

}  // namespace goakt
