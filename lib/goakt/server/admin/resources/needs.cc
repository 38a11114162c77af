#include "goakt/server/admin/resources/needs.h"

namespace goakt::admin {

namespace {

tl::unexpected<ProblemDetails> missing_part(const operations::LocalNode& node, const char* detail,
                                            const char* hint) {
  if (const auto cluster = need_cluster(node); !cluster) return problem(cluster.error());
  return problem(ProblemDetails(Problem::feature_disabled, detail).with_hint(hint));
}

}  // namespace

Needed<const operations::Cluster> need_cluster(const operations::LocalNode& node) {
  if (const auto* const cluster = node.cluster()) return cluster;
  return problem(ProblemDetails(Problem::not_clustered, "this node is not a member of a cluster")
                     .with_hint("set cluster.enabled = true to join one"));
}

Needed<const operations::Registry> need_registry(const operations::LocalNode& node) {
  const auto cluster = need_cluster(node);
  if (!cluster) return problem(cluster.error());
  return &(*cluster)->registry;
}

Needed<dmap::MapService> need_map(const operations::LocalNode& node) {
  if (const auto* const registry = node.registry(); registry != nullptr && registry->map != nullptr)
    return registry->map;
  return missing_part(node, "this cluster has no distributed map",
                      "only clusters with cluster.store = \"map\" have partitions");
}

Needed<datacenter::Datacenters> need_datacenters(const operations::LocalNode& node) {
  if (auto* const datacenters = node.datacenters()) return datacenters;
  return missing_part(node, "this cluster is not connected to datacenters",
                      "set datacenter.enabled, datacenter.name and datacenter.control-plane");
}

}  // namespace goakt::admin
