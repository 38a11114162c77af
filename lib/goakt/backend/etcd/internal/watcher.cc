#include "goakt/backend/etcd/internal/watcher.h"

#include <chrono>
#include <utility>

namespace goakt::etcd {

namespace {

// A connection that has been silent for so long is replaced, because it may be broken.
constexpr auto kMaxSilence = std::chrono::seconds(15);
constexpr auto kReconnectDelay = std::chrono::milliseconds(100);

}  // namespace

Watch::Impl::Impl(const Options& options, SharedState& shared, std::string prefix,
                  bool only_deletions, WatchListener& listener)
    : gateway_(options, shared, kMaxSilence),
      prefix_(std::move(prefix)),
      only_deletions_(only_deletions),
      listener_(listener),
      thread_([this] { work(); }) {}

Watch::Impl::~Impl() {
  {
    MutexLock lock(mutex_);
    while (!has_ended_) {
      lock.unlock();
      gateway_.cancel();
      lock.lock();
      ended_.wait_for(lock, std::chrono::milliseconds(10));
    }
  }
  thread_.join();
}

void Watch::Impl::work() {
  while (!gateway_.is_canceled()) {
    bool has_begun = false;
    auto last_line = std::chrono::steady_clock::now();
    const Status result = gateway_.stream(
        "/v3/watch", encode_watch(prefix_, only_deletions_, next_), [&](std::string_view line) {
          const auto response = decode_watch(line);
          last_line = std::chrono::steady_clock::now();
          has_begun = has_begun || (response && !response->canceled);
          return response && handle(*response) && !gateway_.is_canceled();
        });
    // A connection that this side has replaced for its silence is no sign of a restart.
    const auto silence = std::chrono::steady_clock::now() - last_line;
    if (!has_begun || silence < kMaxSilence - kReconnectDelay) was_interrupted_ = true;
    if (!result || !has_begun) gateway_.sleep(kReconnectDelay);
  }
  MutexLock lock(mutex_);
  has_ended_ = true;
  ended_.notify_all();
}

bool Watch::Impl::handle(const WatchResponse& response) {
  if (response.canceled) {
    if (response.compacted != 0) next_ = 0;
    return false;
  }
  if (response.created) {
    // etcd has lost data, for example because an older backup was restored, and counts again from
    // an earlier revision. The next attempt begins at that one.
    if (next_ > response.revision + 1) {
      next_ = 0;
      return false;
    }
    // The revision of a restored etcd may already have caught up, so it proves nothing.
    const bool is_reset = std::exchange(was_interrupted_, false) || next_ == 0;
    // A new watch reports what follows the current revision.
    if (next_ == 0) next_ = response.revision + 1;
    if (is_reset) listener_.on_reset();
    return true;
  }
  for (const Event& event : response.events) {
    if (event.deleted)
      listener_.on_delete(event.entry.key, event.entry.revision);
    else
      listener_.on_put(event.entry);
    // Not that of the response: it may be ahead of the events.
    next_ = event.entry.revision + 1;
  }
  return true;
}

}  // namespace goakt::etcd
