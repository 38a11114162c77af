#include "goakt/durable/storage/wake_ups/wake_up_rules.h"

#include "goakt/base/text.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::storage {

std::string wake_up_kind(std::string_view id) {
  return lower_case(id.substr(0, id.find('/')));
}

StoredWakeUp wake_up_of_send(const Effect& effect, WallTime now) {
  return {.at = now + std::chrono::milliseconds(effect.number), .was_taken = effect.number != 0};
}

StoredWakeUp merge(const std::optional<StoredWakeUp>& stored, StoredWakeUp added) {
  if (!stored) return added;
  const WallTime at = std::min(stored->at, added.at);
  return {at, (stored->at == at && stored->is_reminder) || (added.at == at && added.is_reminder),
          stored->was_taken || added.was_taken};
}

std::optional<StoredWakeUp> next_wake_up(const Outlook& outlook, const StoredWakeUp& for_due) {
  std::optional<StoredWakeUp> next;
  if (outlook.has_due) next = for_due;
  if (outlook.next_reminder) next = merge(next, {*outlook.next_reminder, true});
  if (outlook.next_retry) next = merge(next, {*outlook.next_retry});
  return next;
}

std::vector<DueActor> DueWakeUps::take(const Poll& poll) {
  // The kinds with the fewest wake-ups go first, so that the others get what they leave.
  std::vector<std::pair<std::size_t, std::string>> kinds;
  for (const std::string& name : poll.kinds) {
    std::string kind = lower_case(name);
    if (const std::size_t due = find(kind, Order::oldest, poll.limit).size(); due != 0)
      kinds.emplace_back(due, std::move(kind));
  }
  std::ranges::stable_sort(kinds, {}, [](const auto& entry) { return entry.first; });

  std::vector<DueActor> taken;
  const auto take_some = [&](const std::string& kind, Order order, std::size_t limit) {
    std::vector<DueActor> found = find(kind, order, limit);
    for (DueActor& wake_up : found)
      if (postpone(wake_up.id)) taken.push_back(std::move(wake_up));
    return found.size() == limit;
  };
  const auto share_of = [](std::size_t whole, std::size_t parts) {
    return whole / parts + (whole % parts == 0 ? 0 : 1);
  };
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const std::size_t share = share_of(poll.limit - taken.size(), kinds.size() - i);
    const std::size_t goal = taken.size() + share;
    take_some(kinds[i].second, Order::newest_reminders, share_of(share, 2));
    // Early wake-ups do not count for the share, so the number of rounds bounds the work.
    const std::size_t rounds = 10 + 500 / std::max<std::size_t>(share, 1);
    for (std::size_t round = 0; round < rounds && taken.size() < goal; ++round)
      if (!take_some(kinds[i].second, Order::oldest, goal - taken.size())) break;
  }
  return taken;
}

}  // namespace goakt::storage
