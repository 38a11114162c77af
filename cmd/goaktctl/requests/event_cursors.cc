#include "requests/event_cursors.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goaktctl {

std::vector<Json> EventCursors::take(const NodeResponses& responses) {
  const bool is_first = last_ids_.empty();
  std::vector<Json> events;
  for (const Json& response : responses.documents) {
    const auto [node, is_new] = last_ids_.try_emplace(response.text("node"));
    node->second = response.text("last");
    if (is_new && !is_first) continue;
    if (const auto missed = response.count("missed"))
      events.push_back({{"type", "gap"}, {"missed", *missed}, {"node", node->first}});
    for (const Json& item : response.items("items"))
      events.emplace_back(item).set(node_member_, node->first);
  }
  // Gaps have no time. They come first.
  std::vector<std::pair<std::string, std::size_t>> order;
  for (const Json& event : events) order.emplace_back(event.text(time_member_), order.size());
  std::ranges::sort(order);
  std::vector<Json> sorted;
  sorted.reserve(events.size());
  for (const auto& [time, place] : order) sorted.push_back(std::move(events[place]));
  return sorted;
}

std::string EventCursors::text() const {
  std::string ids;
  for (const auto& [node, id] : last_ids_) ids += (ids.empty() ? "" : ",") + id;
  return ids;
}

}  // namespace goaktctl
