#pragma once

#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <string>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through DNS.
struct DnsOptions {
  // A host name whose addresses are those of the nodes, or the name of SRV records, such as
  // _goakt._tcp.orders.example, which have the ports too.
  std::string domain;
  // Uses only IPv6 addresses.
  bool ipv6 = false;
  // IP:PORT of the name server. Empty: those of the operating system.
  std::string server = {};
  // The address of this node, and therefore of all members, is one of IPv6.
  bool prefers_ipv6 = false;
};

// Finds the nodes that have a DNS record, for example those behind a headless service of
// Kubernetes. Without SRV records, all nodes must have the same gossip port.
std::unique_ptr<Provider> make_dns(DnsOptions options);

// The Factory of this provider, which reads discovery.dns.*.
std::unique_ptr<Provider> dns_from_settings(const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
