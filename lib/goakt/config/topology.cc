#include "goakt/config/topology.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"

#include <algorithm>

namespace goakt::config {

namespace {

Arbiter arbiter_of_map(const Settings& settings, bool has_store_lease) {
  const std::string& strategy = settings.get(kClusterSplitBrainStrategy);
  if (strategy == "off") return Arbiter::nobody;
  if (strategy != "lease") return Arbiter::majority;
  // An etcd that is only meant for other purposes does not change the default strategy.
  const bool has_chosen_etcd =
      !is_auto(settings, kEtcdEndpoints) && !is_auto(settings, kClusterSplitBrainStrategy);
  return has_store_lease && !has_chosen_etcd ? Arbiter::database : Arbiter::etcd;
}

std::string describe_arbiter(const Topology& topology) {
  if (topology.arbiter == Arbiter::nobody) return "none";
  if (topology.arbiter == Arbiter::database) return "database";
  return topology.arbiter == Arbiter::etcd ? "etcd" : "majority";
}

}  // namespace

Topology topology_of(const Settings& settings) {
  Topology topology;
  topology.is_datacenter = settings.get(kDatacenterEnabled);
  if (!settings.get(kClusterEnabled)) return topology;
  topology.is_cluster = true;
  topology.has_store_lease = settings.get(kStateEngine) == "postgres";
  topology.has_database_discovery =
      topology.has_store_lease &&
      std::ranges::count(settings.get(kDiscoveryProviders), "postgres") != 0;
  if (settings.get(kClusterStore) == "etcd") {
    topology.registry = Registry::etcd;
    topology.arbiter = Arbiter::etcd;
  } else {
    topology.registry = Registry::map;
    topology.arbiter = arbiter_of_map(settings, topology.has_store_lease);
  }
  return topology;
}

std::string_view to_string(Registry registry) {
  if (registry == Registry::none) return "none";
  return registry == Registry::map ? "map" : "etcd";
}

std::string_view strategy_name(const Topology& topology) {
  if (topology.arbiter == Arbiter::nobody) return "off";
  return topology.arbiter == Arbiter::majority ? "keep-majority" : "lease";
}

std::string to_string(const Topology& topology) {
  if (!topology.is_cluster) return "standalone";
  std::string text = topology.is_datacenter ? "datacenter" : "cluster";
  text += ", registry: " + std::string(to_string(topology.registry));
  text += ", arbiter: " + describe_arbiter(topology);
  if (topology.has_store_lease) text += ", store lease";
  if (topology.has_database_discovery) text += ", discovery through the database";
  return text;
}

}  // namespace goakt::config
