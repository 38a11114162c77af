#include "goakt/cluster/events/event_relay.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

namespace goakt::cluster {

namespace {

constexpr std::chrono::seconds kAnnounceEventsTimeout{5};

}  // namespace

void EventRelay::send(const std::vector<std::string>& ids) {
  const ClusterView view = view_->get();
  for (const Member& peer : view.peers()) {
    if (!peer.abilities.takes_notices) continue;
    const NodeAddress& member = peer.address();
    MutexLock lock(mutex_);
    const auto [entry, was_idle] = pending_.try_emplace(member);
    Pending& pending = entry->second;
    if (pending.is_skipped) continue;
    for (const std::string& id : ids) {
      if (at_limit(Limit::event_notifications, pending.ids.size() >= kMaxGrains)) break;
      pending.ids.insert(id);
    }
    lock.unlock();
    if (was_idle) send_waiting(member);
  }
}

void EventRelay::send_waiting(const NodeAddress& member) {
  const auto client = client_.lock();
  MutexLock lock(mutex_);
  const std::set<std::string> ids = std::exchange(pending_[member].ids, {});
  if (ids.empty() || !client) {
    pending_.erase(member);
    return;
  }
  lock.unlock();
  client->call(member, wire::AnnounceEvents{{ids.begin(), ids.end()}}, kAnnounceEventsTimeout)
      .then([self = shared_from_this(), member](const Result<bool>& has_readers) {
        self->pause(member, has_readers && *has_readers);
      });
}

void EventRelay::pause(const NodeAddress& member, bool has_readers) {
  if (!has_readers) {
    MutexLock lock(mutex_);
    pending_[member] = {{}, true};
  }
  if (const auto client = client_.lock())
    client->runtime().tasks().after(
        has_readers ? Duration(kPause) : Duration(kSkipTime),
        [self = shared_from_this(), member] { self->send_waiting(member); });
}

}  // namespace goakt::cluster
