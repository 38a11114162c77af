#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/discovery/provider.h"
#include "goakt/net/http/client/client.h"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through Consul.
struct ConsulOptions {
  // At least one, usually the agent on this machine. The next one is used if one fails.
  std::vector<http::Address> agents;
  // The certificates for agents that are reached over HTTPS.
  http::Tls tls = {};
  // Empty: no access control.
  std::string token = {};
  // In which nodes are searched for. Empty: that of the agent.
  std::string datacenter = {};
  // Leaves out nodes whose check fails.
  bool only_passing = false;
  // Maximum time of a request.
  Duration timeout = std::chrono::seconds(10);
};

// Finds the nodes that are registered in Consul as services with the name and tag of their system,
// as those of GoAkt are. Each publish() renews the check of the node for 30 seconds, and Consul
// removes a node whose check has been expired for a minute.
std::unique_ptr<Provider> make_consul(Self self, ConsulOptions options);

// The Factory of this provider, which reads discovery.consul.*.
[[nodiscard]] Result<std::unique_ptr<Provider>> consul_from_settings(
    const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
