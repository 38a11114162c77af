#pragma once

#include "goakt/actor/ports/directory.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/config/reload.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/plugin/adapters.h"

#include <memory>
#include <string>

namespace goakt::datacenter {
class Datacenters;
}

// Connects a node with other datacenters, as the settings datacenter.* say.
namespace goakt::node {

// Returns the id of this node's datacenter, or an empty text if datacenters are not enabled.
std::string datacenter_id(const config::Settings& settings);

// Sets the placer of the node's actor system, which uses `local` within this datacenter, and lets
// its directory search other datacenters. Does not connect yet. Returns null if there is no control
// plane. Requires: remoting is being served, and the actor system has not started.
std::shared_ptr<datacenter::Datacenters> set_up_datacenters(
    const operations::LocalNode& node, const config::Settings& settings,
    std::shared_ptr<remote::Client> client,
    std::unique_ptr<controlplane::ControlPlane> control_plane, std::shared_ptr<Placer> local,
    const Logger& log);
// Requires: the node has joined its cluster. Stop `datacenters` before the node leaves it.
void start_datacenters(const operations::LocalNode& node,
                       const std::shared_ptr<datacenter::Datacenters>& datacenters,
                       telemetry::EventLog& events);
// Returns the hook that applies changed credentials for the control plane. The references must
// outlive it.
config::ReloadHook control_plane_reload(datacenter::Datacenters& datacenters,
                                        const config::Reloader& current, const Adapters& adapters,
                                        Logger log);

}  // namespace goakt::node
