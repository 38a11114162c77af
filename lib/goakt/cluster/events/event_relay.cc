#include "goakt/cluster/events/event_relay.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <vector>

namespace goakt::cluster {

namespace {

constexpr std::chrono::seconds kAnnounceEventsTimeout{5};

}  // namespace

bool EventRelay::Receiver::wants(const std::string& id, TimePoint now) const {
  return !filter || now >= filter_expiry ||
         std::ranges::binary_search(*filter, storage::EventWatchers::hash_of(id));
}

void EventRelay::announce(const storage::EventWatchers::Ids& ids) {
  const auto client = client_.lock();
  if (!client) return;
  const TimePoint now = client->runtime().clock().now();
  const std::vector<NodeAddress> peers = view_->get().addresses_of_peers(&Abilities::takes_notices);
  std::vector<NodeAddress> due;
  MutexLock lock(mutex_);
  std::erase_if(receivers_, [now](const auto& entry) {
    return !entry.second.is_busy && now >= entry.second.filter_expiry;
  });
  for (const NodeAddress& member : peers) {
    Receiver& receiver = receivers_[member];
    for (const std::string& id : ids) {
      if (!receiver.wants(id, now)) continue;
      if (at_limit(Limit::event_notifications, receiver.ids.size() >= kMaxGrains)) break;
      receiver.ids.insert(id);
    }
    if (!receiver.ids.empty() && !std::exchange(receiver.is_busy, true)) due.push_back(member);
  }
  lock.unlock();
  for (const NodeAddress& member : due) send_waiting(member);
}

void EventRelay::send_waiting(const NodeAddress& member) {
  const auto client = client_.lock();
  if (!client) return;
  MutexLock lock(mutex_);
  Receiver& receiver = receivers_.at(member);
  const std::set<std::string> ids = std::exchange(receiver.ids, {});
  receiver.is_busy = !ids.empty();
  if (!receiver.is_busy) return;
  receiver.has_revoked = false;
  const bool wants_filter = client->runtime().clock().now() >= receiver.filter_expiry;
  lock.unlock();
  using Response = wire::AnnounceEvents::Response;
  client
      ->call(member, wire::AnnounceEvents{self_.text(), {ids.begin(), ids.end()}, wants_filter},
             kAnnounceEventsTimeout)
      .then([self = shared_from_this(), member, wants_filter](Result<Response> response) {
        self->on_response(member, wants_filter, std::move(response).value_or(Response()));
      });
}

void EventRelay::on_response(const NodeAddress& member, bool wanted_filter,
                             wire::AnnounceEvents::Response response) {
  const auto client = client_.lock();
  if (!client) return;
  const TimePoint now = client->runtime().clock().now();
  // No member builds such a filter, and keeping it would cost memory.
  if (response.filter && response.filter->size() > storage::EventWatchers::kMaxFilterSize)
    response = {.has_readers = true};
  const bool is_skipped = !response.has_readers && !response.filter;
  if (is_skipped) response.filter.emplace();
  if (response.filter) std::ranges::sort(*response.filter);
  MutexLock lock(mutex_);
  Receiver& receiver = receivers_.at(member);
  if ((wanted_filter || is_skipped) && !receiver.has_revoked) {
    receiver.filter = std::move(response.filter);
    receiver.filter_expiry = now + (is_skipped ? kSkipTime : kFilterLifetime);
    std::erase_if(receiver.ids, [&](const std::string& id) { return !receiver.wants(id, now); });
  }
  lock.unlock();
  client->runtime().tasks().after(
      kPause, [self = shared_from_this(), member] { self->send_waiting(member); });
}

void EventRelay::add_filter_holder(std::string_view node) {
  MutexLock lock(mutex_);
  without_filter_.erase(NodeAddress(node));
}

void EventRelay::revoke_filter() {
  const auto client = client_.lock();
  if (!client) return;
  const std::vector<NodeAddress> peers = view_->get().addresses_of_peers(&Abilities::takes_notices);
  MutexLock lock(mutex_);
  const auto spared = std::exchange(without_filter_, {peers.begin(), peers.end()});
  lock.unlock();
  const wire::AnnounceEvents revocation{.sender = self_.text(), .revokes_filter = true};
  for (const NodeAddress& member : peers)
    if (!spared.contains(member))
      client->call(member, revocation, kAnnounceEventsTimeout).then([](const auto&) {});
}

void EventRelay::forget_filter_of(std::string_view node) {
  MutexLock lock(mutex_);
  const auto found = receivers_.find(NodeAddress(node));
  if (found == receivers_.end()) return;
  found->second.filter_expiry = TimePoint::min();
  found->second.has_revoked = true;
}

}  // namespace goakt::cluster
