#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/node_names.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt::cluster {

// What the split-brain resolver has decided about this node, and knows about the others.
struct SplitBrainStatus {
  ResolverState state = ResolverState::joining;
  // The ids of the members that do not respond and may still run actors.
  std::vector<std::string> unreachable = {};
  // The ids of the members that are present but may not run actors, including this node.
  std::vector<std::string> inactive = {};
  // The ids of the members with another strategy or timeout.
  std::vector<std::string> misconfigured = {};
  // How often this node has stopped its actors.
  std::uint64_t downs = 0;

  bool runs_actors() const { return state == ResolverState::active || state == ResolverState::off; }

  // Returns a sentence for operators.
  GOAKT_INTERNAL_API std::string describe(const NameOf& name_of) const;
};

}  // namespace goakt::cluster
