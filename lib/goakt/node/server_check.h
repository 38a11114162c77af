#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/adapters.h"

#include <vector>

namespace goakt::node {

// Makes the discovery providers and the control plane as a start would, without connecting. Error:
// invalid_argument for a name that `adapters` lacks, or for settings that a factory rejects.
[[nodiscard]] GOAKT_API Status check_adapters(const config::Settings& settings,
                                              const Adapters& adapters);

// Connects to the servers that the settings of a cluster name, for discovery and for the names of
// actors, and reads from them. Blocks, for some seconds for each one that does not respond. Returns
// what does not work; each error names the settings.
GOAKT_API std::vector<Error> check_servers(const config::Settings& settings,
                                           const Adapters& adapters);

}  // namespace goakt::node
