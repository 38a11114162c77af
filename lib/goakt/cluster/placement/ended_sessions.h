#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/store/store.h"

#include <vector>

namespace goakt::cluster {

// Returns the entries of those sessions (Lease) whose processes have ended according to gossip:
// the process is gone, or a newer one has run at its address. Sessions of nodes that the view
// lacks, and of processes that have started since, are not among the results.
//
// A process that is only paused or cut off looks the same. Therefore this requires
// Authority::trusts_gossip.
GOAKT_INTERNAL_API std::vector<StoreEntry> find_ended_sessions(
    const std::vector<StoreEntry>& sessions, const ClusterView& view);

}  // namespace goakt::cluster
