#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/cluster/store/store.h"

#include <vector>

namespace goakt::cluster {

// What gossip knows about a node.
struct KnownNode {
  NodeAddress address;
  WallTime birthdate = {};
  // It has left or was declared dead.
  bool is_gone = false;
};

// Returns the entries of those sessions (Lease) whose processes have ended according to gossip:
// the process is gone, or a newer one has run at its address. `nodes` are those that gossip knows.
// Sessions of others, and of processes that have started since, are not among the results.
//
// A process that is only paused or cut off looks the same. Therefore this is for the distributed
// map only, where the split-brain resolver has stopped the actors of such a process.
GOAKT_INTERNAL_API std::vector<StoreEntry> find_ended_sessions(
    const std::vector<StoreEntry>& sessions, const std::vector<KnownNode>& nodes);

}  // namespace goakt::cluster
