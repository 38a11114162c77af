#pragma once

#include "goakt/base/goakt_version.h"
#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <string>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through multicast DNS.
struct MdnsOptions {
  // The type of the service that nodes publish.
  std::string service = "_goakt._tcp";
  // The DNS domain in which the service is published and searched.
  std::string domain = "local";
  // The name of this node's service. Empty: one that no other node has. Nodes of GoAkt find only
  // those that have the same name as they. For GoAkt 4.6, it gets a unique suffix, and the default
  // is the name of the system.
  std::string instance = {};
  // Use IPv6 addresses of other nodes, too.
  bool ipv6 = false;
  // The release of GoAkt whose nodes can find this one.
  GoaktVersion goakt_version = GoaktVersion::v4_4;
};

// Finds the nodes that publish a service by multicast DNS (DNS-SD, "Bonjour") in the local network.
// Needs no other program, and runs beside avahi. Nodes are not authenticated, so use it only in
// networks that you trust.
std::unique_ptr<Provider> make_mdns(Self self, MdnsOptions options);

// The Factory of this provider, which reads discovery.mdns.*. Error: invalid_argument for a node
// with an IPv6 address.
Result<std::unique_ptr<Provider>> mdns_from_settings(const Self& self,
                                                     const config::Settings& settings);

}  // namespace goakt::discovery
