#include "goakt/cluster/crdt/io/replicator_finder.h"

#include "goakt/base/backoff.h"
#include "goakt/base/names.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::crdt::internal {

namespace {

// GoAkt starts its replicator after it has joined, so the first answer may come too early.
constexpr Backoff kFindAgain{std::chrono::milliseconds(250), std::chrono::minutes(1)};

}  // namespace

std::string ReplicatorFinder::find(const Node& node) {
  Known& known = nodes_[node];
  known.is_wanted = true;
  return known.address;
}

std::vector<ReplicatorFinder::Node> ReplicatorFinder::take_due(TimePoint now) {
  std::erase_if(nodes_, [](const auto& one) { return !one.second.is_wanted; });
  std::vector<Node> due;
  for (auto& [node, known] : nodes_) {
    known.is_wanted = false;
    if (known.due > now) continue;
    known.due = TimePoint::max();
    due.push_back(node);
  }
  return due;
}

void ReplicatorFinder::answered(const Node& node, const Result<std::vector<Address>>& system_actors,
                                TimePoint now) {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return;
  Known& known = found->second;
  if (system_actors)
    for (const Address& actor : *system_actors)
      if (actor.name() == names::kReplicator)
        known.address = "goakt://" + std::string(actor.system()) + "@" + node.host_port + "/" +
                        std::string(names::kReplicator);
  ++known.attempts;
  if (known.address.empty()) known.due = now + kFindAgain.after(known.attempts);
}

bool ReplicatorFinder::has_asked_all() const {
  return std::ranges::all_of(nodes_, [](const auto& one) { return one.second.attempts != 0; });
}

TimePoint ReplicatorFinder::next_due() const {
  TimePoint next = TimePoint::max();
  for (const auto& [node, known] : nodes_) next = std::min(next, known.due);
  return next;
}

}  // namespace goakt::crdt::internal
