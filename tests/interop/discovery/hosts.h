#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/discovery/provider.h"
#include "tests/interop/network.h"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

// Two hosts in a network of their own, on the first of which the test runs.
namespace goakt::discovery_hosts {

using gossip::NetworkPair;

// Generous, because the machine may be busy.
constexpr Duration kTimeout = std::chrono::seconds(60);

// The fixture of test cases that need these hosts.
struct TwoHosts {
  TwoHosts() { NetworkPair::enter(); }
};

discovery::Self local_node();
discovery::Self remote_node();

// Runs a function on the other host.
void run_remotely(const std::function<void()>& function);

// Searches until the result is the expected one.
bool finds(discovery::Provider& provider, const std::vector<std::string>& expected);

}  // namespace goakt::discovery_hosts
