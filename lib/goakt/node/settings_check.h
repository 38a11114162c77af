#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/adapters.h"

#include <string>
#include <vector>

namespace goakt::node {

// Checks the settings of connections to other nodes that need more than their values: the files of
// tls.*, and what gossip can carry. `goaktd config check`, the start and a reload use the same
// function and therefore agree. Returns all findings; none if the settings are valid.
GOAKT_INTERNAL_API std::vector<config::Diagnostic> check_settings(const config::Settings& settings);

// Returns warnings about valid settings: certificates of tls.* that other nodes reject.
GOAKT_INTERNAL_API std::vector<config::Diagnostic> find_warnings(const config::Settings& settings);

// Makes the discovery providers and the control plane as a start would, without connecting. Error:
// invalid_argument for a name that `adapters` lacks, or for settings that a factory rejects.
[[nodiscard]] GOAKT_INTERNAL_API Status check_adapters(const config::Settings& settings,
                                                       const Adapters& adapters);

// Returns a line with the address and the ports that the node would announce on this machine,
// and the reason. Requires: remoting is enabled. May block for some seconds. The errors are those
// of a start.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::string> check_address(const config::Settings& settings,
                                                                   const Adapters& adapters);

// Connects to the servers that the settings of a cluster name, for discovery and for the names of
// actors, and reads from them. Blocks, for some seconds for each one that does not respond. Returns
// what does not work; each error names the settings.
GOAKT_INTERNAL_API std::vector<Error> check_servers(const config::Settings& settings,
                                                    const Adapters& adapters);

}  // namespace goakt::node
