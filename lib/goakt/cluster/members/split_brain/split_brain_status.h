#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/node_names.h"
#include "goakt/cluster/store/store.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace goakt::cluster {

// The status of the split-brain resolver. It gives the state of this node, and lists the members
// that are unreachable or are not allowed to run actors.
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
  // The name of the strategy, as in the settings. Set by the Authority.
  std::string strategy = {};

  bool runs_actors() const { return state == ResolverState::active || state == ResolverState::off; }

  // Returns a sentence for operators.
  GOAKT_INTERNAL_API std::string describe(const NameOf& name_of) const;
};

// The callbacks through which the cluster's membership logic (Authority) pauses, stops and resumes
// the actors of this node, for example during a network partition.
struct ControlledActors {
  // Called one at a time, in order.
  std::function<void(const SplitBrainStatus&)> on_state = [](const SplitBrainStatus&) {};
  // Returns whether this node uses a name that another member wants to claim with that version of
  // its record. Must not call the Authority.
  std::function<NameUse(const std::string&, Version)> use_of = [](const auto&, Version) {
    return NameUse::none;
  };
  // The actors may handle messages until that time, at which the responses of the members expire.
  // It is TimePoint::min() while the node is paused or down. Called in order with `on_state`.
  std::function<void(TimePoint)> on_deadline = {};
};

}  // namespace goakt::cluster
