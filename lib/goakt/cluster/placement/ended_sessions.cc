#include "goakt/cluster/placement/ended_sessions.h"

#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <chrono>
#include <string_view>

namespace goakt::cluster {

std::vector<StoreEntry> find_ended_sessions(const std::vector<StoreEntry>& sessions,
                                            const ClusterView& view) {
  const std::vector<Member>& nodes = view.members();
  std::vector<StoreEntry> ended;
  for (const StoreEntry& entry : sessions) {
    const auto session =
        NodeSession::parse(std::string_view(entry.key).substr(kSessionPrefix.size()));
    if (!session) continue;
    const auto is_there = [&](const Member& node) { return node.address() == session->node; };
    const auto newest =
        std::max_element(nodes.begin(), nodes.end(), [&](const Member& a, const Member& b) {
          return is_there(a) != is_there(b) ? is_there(b) : a.birthdate < b.birthdate;
        });
    if (newest == nodes.end() || !is_there(*newest)) continue;
    const WallTime birthdate{std::chrono::nanoseconds(session->birthdate)};
    if (birthdate < newest->birthdate || (birthdate == newest->birthdate && !newest->is_present()))
      ended.push_back(entry);
  }
  return ended;
}

}  // namespace goakt::cluster
