#include "goakt/node/internal/clustering.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"
#include "goakt/net/loop.h"
#include "goakt/net/own_ports.h"
#include "goakt/net/port_check.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/internal/datacenter_setup.h"
#include "goakt/node/internal/peer_tls.h"
#include "goakt/node/internal/providers.h"
#include "goakt/node/lease_keeper.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace goakt::node {

namespace {

// The configured port of the admin API, 0 for the default: the node may listen on another port if
// the default one is in use. It is also 0 if NAT translates the node's ports, because that port of
// the advertised address is then closed, or belongs to another node.
std::uint16_t admin_port(const config::Settings& settings) {
  const std::string& listen = settings.get(config::kAdminListen);
  if (config::is_auto(settings, config::kAdminListen) ||
      !settings.get(config::kRemotingAdvertisePorts).empty())
    return 0;
  const auto address = parse_host_port(listen);
  return address ? address->port : 0;
}

// See NodeMeta::name. On loopback, the host name would be that of all members.
std::string configured_name(const config::Settings& settings, const std::string& address) {
  if (const std::string& name = settings.get(config::kNodeName); !name.empty()) return name;
  std::array<char, 256> buffer{};
  if (is_loopback(address) || ::gethostname(buffer.data(), buffer.size() - 1) != 0) return {};
  const std::string host = buffer.data();
  return names::is_node_name(host) && host != "localhost" ? host : std::string();
}

// Returns the remedies for the defaults that do not suit a cluster with GoAkt (Go) members.
std::vector<std::string> warnings_beside_go(const config::Settings& settings, bool has_tls) {
  std::vector<std::string> remedies;
  if (config::is_auto(settings, config::kClusterReplicaCount))
    remedies.emplace_back(
        "set cluster.replica-count to its value: 1 for GoAkt 4.2.13, and 2 by default later");
  if (has_tls && config::has_default_value(settings, config::kClusterSplitBrainTimeout))
    remedies.emplace_back("with TLS, set cluster.split-brain.timeout to 20s");
  return remedies;
}

// Lets the three ports of this member tell who they are. Behind NAT, it then dials them as others
// will, before its records replace those of a node that has the same address. Only a wrong answer
// proves anything, because many routers do not forward a connection back to where it comes from.
Status claim_member_ports(const Remoting& remoting, const cluster::NodeMeta& node,
                          WallTime birthdate) {
  const std::int64_t process =
      std::chrono::duration_cast<std::chrono::nanoseconds>(birthdate.time_since_epoch()).count();
  const std::vector<net::AdvertisedPort> ports = remoting.ports();
  for (const net::AdvertisedPort& port : ports) net::note_advertised_port(port, process);
  if (!node.goaktd->is_forwarded) return {};

  std::vector<Completion<>> answers(ports.size());
  net::LoopThread loop({.name = "goakt-ports"});
  for (std::size_t i = 0; i < ports.size(); ++i)
    net::check_port(
        loop, {ports[i].advertised, process, cluster::kLinkProbeTimeout, remoting.tls().client},
        [&answers, i](Status answer) { answers[i].finish(std::move(answer)); });
  for (std::size_t i = 0; i < ports.size(); ++i) {
    const Status answer = answers[i].wait();
    if (answer || !answer.error().is(ErrorCode::address_in_use)) continue;
    return unexpected(
        Error(ErrorCode::address_in_use, "remoting.advertise: this node cannot use " +
                                             ports[i].advertised.to_string() + ": " +
                                             answer.error().message())
            .with_hint("give each node its own remoting.advertise or remoting.advertise-ports, and "
                       "forward each of these ports to the one that it stands for"));
  }
  return {};
}

}  // namespace

cluster::NodeMeta describe_node(const config::Settings& settings, std::string host,
                                std::uint16_t remoting_port) {
  cluster::NodeMeta meta;
  meta.system = settings.get(config::kSystemName);
  meta.name = configured_name(settings, host);
  meta.zone = settings.get(config::kNodeZone);
  meta.host = std::move(host);
  meta.discovery_port = config::advertised_port(settings, config::kClusterDiscoveryPort);
  meta.peers_port = config::advertised_port(settings, config::kClusterPeersPort);
  meta.remoting_port = remoting_port;
  meta.roles = settings.get(config::kClusterRoles);
  std::sort(meta.roles.begin(), meta.roles.end());
  meta.roles.erase(std::unique(meta.roles.begin(), meta.roles.end()), meta.roles.end());
  meta.goaktd =
      cluster::NodeMeta::Mark{.admin_port = admin_port(settings),
                              .has_replicator = settings.get(config::kReplicationEnabled),
                              .is_forwarded = !settings.get(config::kRemotingAdvertise).empty(),
                              .datacenter = datacenter_id(settings)};
  return meta;
}

cluster::Member own_member(const cluster::NodeMeta& node, WallTime birthdate, bool is_standalone) {
  cluster::Member self = cluster::member_of(node, birthdate);
  if (is_standalone) self.id = self.status.id = cluster::MemberId(self.address().text());
  self.name = node.name.empty() ? self.id.text() : node.name;
  self.is_leader = is_standalone;
  return self;
}

bool relies_on_majority(const config::Settings& settings, const cluster::NodeMeta& node) {
  const config::Topology topology = config::topology_of(settings);
  // No network lies between the members of a cluster on loopback.
  return topology.registry == config::Registry::map &&
         topology.arbiter != config::Arbiter::nobody && !topology.has_store_lease &&
         !is_loopback(node.host);
}

void add_provider_evidence(cluster::StartEvidence& evidence,
                           const std::vector<discovery::ProviderStatus>& providers) {
  for (const discovery::ProviderStatus& status : providers) {
    if (!status.last_success && status.addresses.empty()) evidence.knows_seeds = false;
    // A node that is cut off may be unable to resolve the names of the others.
    if (status.failing_since) evidence.seeds = std::max(evidence.seeds, status.addresses.size());
  }
}

Result<std::unique_ptr<cluster::Membership>> open_gossip(const config::Settings& settings,
                                                         Remoting& remoting, ActorSystem& system,
                                                         const SharedStore& store,
                                                         LeaseKeeper* lease,
                                                         cluster::MembershipOptions options) {
  GOAKT_CHECK(claim_member_ports(remoting, options.node, options.birthdate));
  // Only the members of a distributed map may join nodes of GoAkt, which assign them partitions.
  if (!store.map) options.store_kind = to_string(config::topology_of(settings).registry);
  options.bind = remoting.bind_address(config::kClusterDiscoveryPort);
  options.expects_seeds = true;
  options.needs_permission = lease != nullptr && lease->governs_start();
  options.server_tls = remoting.tls().server;
  options.client_tls = remoting.tls().client;
  options.map = store.map;
  options.authority = store.authority;
  options.resolver = store.resolver;
  options.servers = lease;
  options.on_event = std::bind_front(&report_membership, std::ref(system));
  const auto is_go = [](const cluster::Member& peer) {
    return cluster::implementation_of(peer) == "go";
  };
  options.on_peers =
      [client = remoting.shared_client(), log = options.log, is_go,
       warnings = warnings_beside_go(settings, options.server_tls != nullptr),
       has_warned = std::make_shared<std::atomic<bool>>(false)](const cluster::ClusterView& view) {
        report_peers(*client, view, log);
        if (std::ranges::none_of(view.peers(), is_go) || has_warned->exchange(true)) return;
        for (const std::string& remedy : warnings) log.warn("a member runs GoAkt (Go); " + remedy);
      };
  auto opened = cluster::Membership::open(std::move(options));
  if (!opened && opened.error().is(ErrorCode::address_in_use)) {
    return unexpected(
        Error(ErrorCode::address_in_use, "cluster.discovery-port: " + opened.error().message())
            .with_hint("other members expect this port, so no other one is taken: "
                       "configure a free port, or stop the program that uses this one"));
  }
  return opened;
}

Result<std::unique_ptr<discovery::PeerFinder>> find_peers(
    const config::Settings& settings, const Adapters& adapters, const std::string& host,
    const LeaseKeeper* lease, const Logger& log, cluster::Membership& membership,
    cluster::Authority& authority) {
  discovery::PeerFinderOptions options;
  options.self = describe_self(settings, host);
  GOAKT_TRY(options.providers, make_providers(settings, adapters, options.self, lease));
  options.startup_window = settings.get(config::kClusterBootstrapTimeout);
  // The lease decides when such a node may begin a cluster, so its search has no time limit.
  if (lease != nullptr && lease->governs_start()) options.startup_window = kLongestTimespan;
  options.log = log.named("discovery");
  options.on_found = [&membership](const auto& addresses) { membership.set_seeds(addresses); };
  options.on_deleted = [&authority, logger = options.log](const discovery::Deletions& deleted) {
    for (const cluster::MemberId& id : authority.on_deleted(deleted.addresses, deleted.remaining))
      logger.warn("an unreachable member has been deleted, and counts as dead",
                  {{"node", authority.view()->name_of(id)}});
  };
  return std::make_unique<discovery::PeerFinder>(std::move(options));
}

}  // namespace goakt::node
