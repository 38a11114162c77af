#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/core/store.h"

#include <string>
#include <vector>

namespace goakt::cluster {

// What gossip knows about a node.
struct KnownNode {
  std::string address;  // HOST:PORT of remoting
  WallTime birthdate = {};
  // It has left or was declared dead.
  bool is_gone = false;
};

// Entries of sessions (Lease) that have not expired although their processes have ended.
struct EndedSessions {
  // A newer process runs at the address, or has run there.
  std::vector<StoreEntry> certain = {};
  // Gossip says that the process is gone, which is wrong if it is only paused or cut off.
  std::vector<StoreEntry> probable = {};
};

// `nodes` are those that gossip knows. Sessions of others, and of processes that have started
// since, are not among the results.
GOAKT_API EndedSessions find_ended_sessions(const std::vector<StoreEntry>& sessions,
                                            const std::vector<KnownNode>& nodes);

}  // namespace goakt::cluster
