#pragma once

#include "goakt/base/export.h"
#include "goakt/base/goakt_version.h"
#include "goakt/config/settings.h"

#include <cstdint>
#include <optional>
#include <string>

namespace goakt::config {

// Returns true if any value of the key, even its default, turns remoting.enabled = "auto" on.
GOAKT_INTERNAL_API bool implies_remoting(const Key& key);

// Returns true if the node exchanges messages with other nodes. The value "auto" of
// remoting.enabled means: if the node is a member of a cluster, or if another key of remoting.* or
// tls.* has been configured.
GOAKT_INTERNAL_API bool is_remoting_enabled(const Settings& settings);

// Returns the value of remoting.advertise or remoting.bind through which other machines can connect
// to the node, or an empty text if both are loopback addresses.
GOAKT_INTERNAL_API std::string exposed_address(const Settings& settings);

// Returns the entry of remoting.advertise-ports for remoting.port, cluster.discovery-port or
// cluster.peers-port, if it has a valid one.
GOAKT_INTERNAL_API std::optional<std::uint16_t> published_port(const Settings& settings,
                                                               NumberKey port);
// Returns the port at which other nodes reach one of these three.
GOAKT_INTERNAL_API std::uint16_t advertised_port(const Settings& settings, NumberKey port);

// Returns the value of remoting.goakt-version.
GOAKT_INTERNAL_API GoaktVersion goakt_version(const Settings& settings);

}  // namespace goakt::config
