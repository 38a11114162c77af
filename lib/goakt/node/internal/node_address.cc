#include "goakt/node/internal/node_address.h"

#include "goakt/base/formats/server_url.h"
#include "goakt/base/host_port.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/config/values.h"
#include "goakt/durable/storage/postgres/hosts.h"
#include "goakt/net/local_address.h"

#include <utility>
#include <vector>

namespace goakt::node {

namespace {

// Returns the URLs, or hosts with ports, of a discovery provider or a control plane.
std::vector<std::string> servers_of(const config::Settings& settings, const std::string& service,
                                    config::TypedKey<config::KeyType::table> etcd_table) {
  if (service == "etcd") return config::etcd_connection(settings, etcd_table).endpoints;
  if (service == "consul") return settings.get(config::kDiscoveryConsulAddress);
  if (service == "kubernetes") return settings.get(config::kDiscoveryKubernetesApiServer);
  if (service == "dns") return {settings.get(config::kDiscoveryDnsServer)};
  if (service == "nats") return settings.get(config::kNatsServers);
  return {};
}

std::vector<net::RouteTarget> route_targets(const config::Settings& settings) {
  using Role = net::RouteTarget::Role;
  std::vector<net::RouteTarget> targets;
  if (settings.get(config::kStateEngine) == "postgres")
    for (std::string& host : storage::postgres_hosts(settings.get(config::kStatePostgresUrl)))
      targets.push_back({Role::database, std::move(host)});
  const config::Topology topology = config::topology_of(settings);
  if (!topology.is_cluster) return targets;
  const auto add_servers = [&](const std::vector<std::string>& urls) {
    for (const std::string& url : urls)
      if (const auto server = ServerUrl::parse(url, "http"))
        targets.push_back({Role::service, server->host});
  };
  for (const std::string& provider : settings.get(config::kDiscoveryProviders)) {
    add_servers(servers_of(settings, provider, config::kDiscoveryEtcdConnection));
    if (provider == "static")
      for (const std::string& seed : settings.get(config::kDiscoveryStaticHosts))
        if (const auto address = parse_host_port(seed))
          targets.push_back({Role::seed, address->host});
    // The name of SRV records has no addresses.
    const std::string& domain = settings.get(config::kDiscoveryDnsDomain);
    if (provider == "dns" && settings.get(config::kDiscoveryDnsServer).empty() &&
        !domain.starts_with('_'))
      targets.push_back({Role::seed, domain});
  }
  if (topology.uses_etcd()) add_servers(config::etcd_connection(settings).endpoints);
  if (topology.is_datacenter)
    add_servers(servers_of(settings, settings.get(config::kDatacenterControlPlane),
                           config::kDatacenterEtcdConnection));
  return targets;
}

// A node on loopback cannot join a seed on another machine, and would become a cluster of its own.
// A server on another machine proves nothing, because all members may run on this one.
Result<OwnAddress> default_loopback(const config::Settings& settings, const net::Endpoint& bind) {
  OwnAddress address{bind, bind, "the default of remoting.bind, which other machines cannot reach"};
  if (!config::topology_of(settings).is_cluster) return address;
  std::vector<net::RouteTarget> seeds;
  for (net::RouteTarget& target : route_targets(settings)) {
    if (is_loopback(target.host)) continue;
    address.may_be_mistake = true;
    if (target.role == net::RouteTarget::Role::seed) seeds.push_back(std::move(target));
  }
  const auto seed = seeds.empty() ? std::nullopt : net::first_remote_host(seeds);
  if (!seed) return address;
  return unexpected(Error(ErrorCode::invalid_argument,
                          "remoting.bind: the seed " + *seed +
                              " is another machine, which cannot reach this node at the default " +
                              bind.ip())
                        .with_hint("set remoting.bind to the address at which other nodes reach "
                                   "this machine, or to 0.0.0.0 to let the node choose it"));
}

}  // namespace

Result<OwnAddress> choose_address(const config::Settings& settings) {
  GOAKT_TRY(const auto bind, net::Endpoint::parse(settings.get(config::kRemotingBind), 0));
  // A wildcard stays one here, because nothing says to which address the ports are forwarded.
  if (const std::string& ip = settings.get(config::kRemotingAdvertise); !ip.empty()) {
    GOAKT_TRY(const auto advertised, net::Endpoint::parse(ip, 0));
    return OwnAddress{bind, advertised,
                      "the value of remoting.advertise; the node listens on " + bind.ip()};
  }
  if (!is_unspecified(bind.ip())) {
    if (config::is_auto(settings, config::kRemotingBind)) return default_loopback(settings, bind);
    return OwnAddress{bind, bind, "the value of remoting.bind"};
  }
  auto local = net::local_address(bind.is_v6(), route_targets(settings));
  if (!local)
    return unexpected(
        Error(local.error().code(), "remoting.bind: " + local.error().message())
            .with_hint("set remoting.bind to the address at which other nodes reach this machine"));
  GOAKT_TRY(const auto chosen, net::Endpoint::parse(local->ip, 0));
  return OwnAddress{chosen, chosen, local->reason};
}

Error foreign_address_error(const config::Settings& settings) {
  return Error(ErrorCode::invalid_argument,
               "remoting.bind: " + settings.get(config::kRemotingBind) +
                   " is not an address of this machine")
      .with_hint(
          "if other nodes reach this one there through NAT or published ports, set "
          "remoting.advertise to it instead");
}

}  // namespace goakt::node
