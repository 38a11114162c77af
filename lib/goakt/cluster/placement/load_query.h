#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/remote/wire/member_requests.h"

#include <optional>
#include <vector>

namespace goakt::cluster {

// Returns for how long this node leaves work that one member does for the whole cluster to older
// members, or nothing if it cannot do such work. The members that can coordinate, are working and
// are not shutting down form a line. The oldest is the coordinator and has no delay. The others
// stand by, each for kStandbyDelay longer than the one before it. Several nodes may act at the same
// time, so their work must be safe without being exclusive.
GOAKT_INTERNAL_API std::optional<Duration> standby_delay(const ClusterView& view);

// Asks the hosts, which come from hosts_of(), for their kinds and, if they are active, their loads.
// Returns all of them in the same order, and sets Host::responds. Does not fail.
coro::Task<Result<std::vector<Host>>> query_hosts(wire::RpcClient& peers, std::vector<Host> hosts,
                                                  Duration timeout);

// Asks only those that are working and in service, and returns those that respond in time.
coro::Task<Result<std::vector<Host>>> query_targets(wire::RpcClient& peers, std::vector<Host> hosts,
                                                    Duration timeout);

// The same for actors that lose nothing by waiting. The cordoned members are left out if an active
// one has not responded, because that one may be able to run the actors.
coro::Task<Result<std::vector<Host>>> query_failover_targets(wire::RpcClient& peers,
                                                             std::vector<Host> hosts,
                                                             Duration timeout);

}  // namespace goakt::cluster
