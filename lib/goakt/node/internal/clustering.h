#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/config/settings.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/internal/shared_store.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/remoting.h"
#include "goakt/plugin/adapters.h"

#include <cstdint>
#include <memory>
#include <string>

namespace goakt::node {

class LeaseKeeper;

// Returns what other members learn about this node, which they reach at `host`.
cluster::NodeMeta describe_node(const config::Settings& settings, std::string host,
                                std::uint16_t remoting_port);

struct JoinedCluster {
  std::unique_ptr<cluster::Membership> membership;
  // These use `membership`, so they must be destroyed first.
  std::unique_ptr<TaskThread> control;  // the control executor of the node
  std::shared_ptr<discovery::PeerFinder> peer_finder;
};

// Joins the cluster that the settings describe, with this node's part of the distributed map, if
// there is one, and publishes changes of the membership on the event stream of `system`. Returns
// when the node has joined, or has become the first member. `keep_waiting` is polled meanwhile. The
// topic relay of `system` must be a cluster::RemoteTopics. It starts `lease`, unless that is null.
// `lifecycle` gets the peer finder before the wait. Errors: those of cluster::Membership::start.
[[nodiscard]] Result<JoinedCluster> join_cluster(
    const config::Settings& settings, const Adapters& adapters, Remoting& remoting,
    ActorSystem& system, WallTime birthdate, const SharedStore& store, LeaseKeeper* lease,
    std::shared_ptr<cluster::NodeNames> names, const Logger& log, operations::Lifecycle& lifecycle,
    KeepWaiting keep_waiting);

}  // namespace goakt::node
