#pragma once

#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <string>
#include <vector>

namespace goakt::discovery {

// Finds the nodes of a fixed list: HOST:PORT each.
std::unique_ptr<Provider> make_static(Self self, std::vector<std::string> hosts);

// The Factory of this provider, which reads discovery.static.*.
std::unique_ptr<Provider> static_from_settings(const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
