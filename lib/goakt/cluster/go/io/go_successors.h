#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class ClusterView;
class Store;

// For a node that is about to leave, while its actors still run: lets the GoAkt (Go) members start
// them again. They do so only with kinds that the leader knows. Does nothing if another goaktd is
// present, which finds the actors in the store (Relocator). Blocks for a few seconds at most.
GOAKT_INTERNAL_API void hand_over_to_go_members(const ClusterView& view, remote::Client& client,
                                                Store& store, const Logger& log);

}  // namespace goakt::cluster
