#include "goakt/node/internal/shared_store.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/mutex.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/io/etcd_authority.h"
#include "goakt/cluster/members/io/map_authority.h"
#include "goakt/cluster/members/node_meta.h"
#include "goakt/cluster/members/split_brain/split_brain_resolver.h"
#include "goakt/cluster/store/io/etcd_store.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"
#include "goakt/node/internal/peer_tls.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::node {

namespace {

// After a crash, the other members cannot use its partitions until gossip has reported the failure.
// Their sessions must last longer, or they would pause their actors: a session that was renewed
// just before the crash is suspended after 7/15 of its time. Where failures take longer to
// detect, cluster.split-brain.timeout is raised, and the session with it.
constexpr std::chrono::seconds kMapSession{20};
constexpr int kTimeoutsPerMapSession = 4;

etcd::Credentials etcd_credentials(const config::Settings& settings) {
  const config::EtcdConnection server = config::etcd_connection(settings);
  return {server.username, server.password};
}

std::unique_ptr<cluster::Store> open_etcd(const config::Settings& settings,
                                          std::function<etcd::Credentials()> credentials) {
  const config::EtcdConnection server = config::etcd_connection(settings);
  etcd::Options options;
  options.endpoints = server.endpoints;
  options.credentials = std::move(credentials);
  options.tls = {
      .ca_file = server.ca_file, .cert_file = server.cert_file, .key_file = server.key_file};
  // Discovery has the prefix SYSTEM/, as in GoAkt. No name of a system contains a dot.
  return std::make_unique<cluster::EtcdStore>(
      std::move(options), "goakt.registry/" + lower_case(settings.get(config::kSystemName)) + "/");
}

cluster::SplitBrainOptions split_brain_options(const config::Settings& settings,
                                               cluster::NameOf name_of) {
  using Strategy = cluster::SplitBrainStrategy;
  cluster::SplitBrainOptions options;
  options.strategy.kind = Strategy::parse(strategy_name(config::topology_of(settings)))
                              .value_or(Strategy::Kind::keep_majority);
  options.timeout = settings.get(config::kClusterSplitBrainTimeout);
  options.stable_after = settings.get(config::kClusterSplitBrainStableAfter);
  options.name_of = std::move(name_of);
  return options;
}

dmap::Config map_config(const config::Settings& settings) {
  const auto number = [&](auto key) { return static_cast<std::size_t>(settings.get(key)); };
  dmap::Config config;
  config.partitions = number(config::kClusterPartitionCount);
  config.max_size = number(config::kClusterMaxMapSize);
  config.shares_time = true;
  config.group_of = &cluster::group_of_record;
  config.zone_of = [](const dmap::MemberRecord& member) {
    return cluster::NodeMeta::parse(member.meta).value_or(cluster::NodeMeta()).zone;
  };
  config.goakt_version = config::goakt_version(settings);
  config.replicas = number(config::kClusterReplicaCount);
  config.member_quorum = number(config::kClusterMinimumPeersQuorum);
  config.write_quorum = number(config::kClusterWriteQuorum);
  config.read_quorum = number(config::kClusterReadQuorum);
  config.push_interval = settings.get(config::kClusterStateSyncInterval);
  config.bootstrap_timeout = settings.get(config::kClusterBootstrapTimeout);
  // A member that passes a request on must not give up before the node that waits for it.
  config.call_timeout =
      std::max<Duration>({config.call_timeout, settings.get(config::kClusterReadTimeout),
                          settings.get(config::kClusterWriteTimeout)});
  return config;
}

Result<std::shared_ptr<dmap::MapService>> open_map(const config::Settings& settings,
                                                   const Remoting& remoting) {
  dmap::MapServiceOptions options;
  options.config = map_config(settings);
  options.bind = remoting.bind_address(config::kClusterPeersPort);
  options.server_tls = remoting.tls().server;
  options.client_tls = remoting.tls().client;
  auto map = dmap::MapService::open(std::move(options));
  if (!map && map.error().is(ErrorCode::address_in_use)) {
    return unexpected(
        Error(ErrorCode::address_in_use, "cluster.peers-port: " + map.error().message())
            .with_hint("other members expect this port, so no other one is taken: "
                       "configure a free port, or stop the program that uses this one"));
  }
  return map;
}

}  // namespace

void SharedStore::check_replica_count(const config::Settings& settings, const Logger& log) const {
  const dmap::MapStatus status = map ? map->status() : dmap::MapStatus();
  if (status.partitions.empty()) return;
  // Some partitions also list members that are about to drop their copies.
  std::size_t copies = SIZE_MAX;
  std::set<std::string> owners;
  for (const dmap::PartitionStatus& partition : status.partitions) {
    copies = std::min(copies, 1 + partition.backups.size());
    owners.insert(partition.owners.front());
  }
  const auto wanted = static_cast<std::size_t>(settings.get(config::kClusterReplicaCount));
  if (copies <= wanted && copies >= std::min(wanted, owners.size())) return;
  log.warn("cluster.replica-count differs from that of the leader; set the same on all members",
           {{"configured", wanted},
            {"leader", authority->view()->name_of(cluster::MemberId(status.coordinator))},
            {"copies", copies}});
}

void SharedStore::close() const {
  if (map) map->stop();
}

Status SharedStore::check_partitions() const {
  const dmap::MapStatus status = map ? map->status() : dmap::MapStatus();
  if (status.other_partitions == 0) return {};
  const std::string number = std::to_string(status.other_partitions);
  return unexpected(Error(ErrorCode::invalid_argument,
                          "cluster.partition-count: the other members have " + number)
                        .with_hint("set cluster.partition-count = " + number + " on this node"));
}

Status SharedStore::check(const config::Settings& settings) {
  if (!config::topology_of(settings).uses_etcd()) return {};
  const auto store = open_etcd(settings, [&] { return etcd_credentials(settings); });
  GOAKT_CHECK(block_on_call<std::optional<cluster::StoreEntry>>(
      [&](auto done) { store->get("check", std::move(done)); }));
  return {};
}

Result<SharedStore> SharedStore::open(const config::Settings& settings, const Remoting& remoting,
                                      const std::shared_ptr<cluster::CurrentView>& view,
                                      std::function<void(std::string)> announce) {
  SharedStore shared;
  const auto quorum = static_cast<std::size_t>(settings.get(config::kClusterMinimumPeersQuorum));
  const config::Topology topology = config::topology_of(settings);
  std::shared_ptr<cluster::Store> etcd;
  if (topology.uses_etcd()) {
    const auto credentials =
        std::make_shared<Guarded<etcd::Credentials>>(etcd_credentials(settings));
    etcd = open_etcd(settings, [credentials] { return credentials->get(); });
    shared.etcd = etcd;
    shared.reload = [credentials](const config::Settings& fresh) {
      credentials->set(etcd_credentials(fresh));
    };
  }
  if (topology.registry == config::Registry::etcd) {
    shared.store = std::make_shared<operations::MeteredStore>(etcd);
    shared.session_ttl = settings.get(config::kClusterEtcdTtl);
    shared.authority = std::make_shared<cluster::EtcdAuthority>(view, quorum, std::move(announce));
    return shared;
  }
  GOAKT_TRY(shared.map, open_map(settings, remoting));
  const auto name_of = [view](std::string_view address) { return view->names().of(address); };
  const auto resolver = std::make_shared<cluster::SplitBrainResolver>(
      SystemClock::instance(), split_brain_options(settings, name_of), std::move(etcd));
  shared.authority = std::make_shared<cluster::MapAuthority>(view, quorum, resolver);
  shared.resolver = resolver;
  cluster::MapStoreOptions options;
  options.check = [resolver] { return resolver->check(); };
  options.partitions = static_cast<std::size_t>(settings.get(config::kClusterPartitionCount));
  options.read_timeout = settings.get(config::kClusterReadTimeout);
  options.write_timeout = settings.get(config::kClusterWriteTimeout);
  options.goakt_version = config::goakt_version(settings);
  shared.store = std::make_shared<operations::MeteredStore>(
      std::make_shared<cluster::MapStore>(shared.map, options));
  shared.session_ttl =
      std::max<Duration>(kMapSession, kTimeoutsPerMapSession * resolver->options().timeout);
  return shared;
}

}  // namespace goakt::node
