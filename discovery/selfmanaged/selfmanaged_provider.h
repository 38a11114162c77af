#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/discovery/provider.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through UDP broadcasts.
struct SelfmanagedOptions {
  // All nodes must use the same port.
  std::uint16_t port = 7947;
  // Between two broadcasts. A node that misses three of them is forgotten.
  Duration interval = std::chrono::seconds(5);
  // A broadcast address, of all networks by default. 127.0.0.1: only nodes of this machine.
  std::string address = "255.255.255.255";
};

// Finds the nodes that announce themselves by UDP broadcasts in the local network, as those of
// GoAkt do. Nodes are not authenticated, so use it only in networks that you trust.
std::unique_ptr<Provider> make_selfmanaged(Self self, SelfmanagedOptions options);

// The Factory of this provider, which reads discovery.selfmanaged.*. Error: invalid_argument for a
// node with an IPv6 address.
Result<std::unique_ptr<Provider>> selfmanaged_from_settings(const Self& self,
                                                            const config::Settings& settings);

}  // namespace goakt::discovery
