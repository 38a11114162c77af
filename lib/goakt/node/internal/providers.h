#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/cluster/discovery/provider.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/adapters.h"

#include <memory>
#include <string>
#include <vector>

// Makes the adapters that the settings name. They do not connect yet.
namespace goakt::node {

class LeaseKeeper;

// Returns what this node publishes, which other members reach at `host`.
discovery::Self describe_self(const config::Settings& settings, const std::string& host);

// Without `lease`, the provider "postgres" finds nothing.
// Error: invalid_argument, for an unknown name or from a factory.
[[nodiscard]] Result<std::vector<std::unique_ptr<discovery::Provider>>> make_providers(
    const config::Settings& settings, const Adapters& adapters, const discovery::Self& self,
    const LeaseKeeper* lease = nullptr);

// Returns null if datacenters are not enabled. Error: invalid_argument for an unknown name.
[[nodiscard]] Result<std::unique_ptr<controlplane::ControlPlane>> make_control_plane(
    const config::Settings& settings, const Adapters& adapters, const Logger& log);

}  // namespace goakt::node
