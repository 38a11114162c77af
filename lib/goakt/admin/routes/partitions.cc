#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/dmap/io/map_service.h"
#include "goakt/node/node.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The partitions of the distributed map, as this member sees them.
namespace goakt::admin {

namespace {

// Returns the partitions, or a problem if there are none.
tl::expected<std::vector<dmap::PartitionStatus>, ProblemDetails> partitions_of(
    const node::Node& node) {
  if (node.cluster() == nullptr) return problem(not_clustered());
  if (node.map() == nullptr)
    return problem(ProblemDetails(Problem::feature_disabled, "this cluster has no distributed map")
                       .with_hint("only clusters with cluster.store = \"map\" have partitions"));
  dmap::MapStatus status = node.map()->status();
  if (!status.is_ready || status.partitions.empty())
    return problem(Problem::starting, "this node has not received its partitions yet");
  return std::move(status.partitions);
}

bool is_moving(const dmap::PartitionStatus& partition) {
  return partition.owners.size() > 1;
}

Json partition_json(std::size_t id, const dmap::PartitionStatus& partition,
                    const node::Node& node) {
  // Further members in the list are about to drop their copies.
  const auto wanted = static_cast<std::size_t>(node.settings().number("cluster.replica-count") - 1);
  Json backups = Json::array();
  for (std::size_t i = 0; i < std::min(wanted, partition.backups.size()); ++i)
    backups.push_back(partition.backups[i]);
  Json previous = Json::array();
  for (std::size_t i = 1; i < partition.owners.size(); ++i) previous.push_back(partition.owners[i]);
  const std::string& owner = partition.owners.front();
  Json json;
  json.set("kind", "Partition")
      .set("id", id)
      .set("owner", owner)
      .set("backups", std::move(backups));
  json.set("movingFrom", std::move(previous));
  if (owner == node.id()) json.set("entries", partition.primary_entries);
  return json;
}

HandlerResult list_partitions(const Request& request, const node::Node& node) {
  const auto partitions = partitions_of(node);
  if (!partitions) return problem(partitions.error());
  std::size_t first = 0;
  std::size_t end = partitions->size();
  if (const std::string_view actor = request.query_value("actor"); !actor.empty()) {
    const std::string key = std::string(cluster::kActorPrefix) + std::string(actor);
    first = cluster::partition_of_key(partitions->size(), key);
    end = first + 1;
  }
  const bool only_owned = query_flag(request, "owned");
  const bool only_moving = query_flag(request, "moving");
  Json items = Json::array();
  for (std::size_t id = first; id < end; ++id) {
    const dmap::PartitionStatus& partition = (*partitions)[id];
    if ((!only_owned || partition.owners.front() == node.id()) &&
        (!only_moving || is_moving(partition)))
      items.push_back(partition_json(id, partition, node));
  }
  return json_response(list_json(std::move(items)));
}

HandlerResult get_partition(const Request& request, const node::Node& node) {
  const auto partitions = partitions_of(node);
  if (!partitions) return problem(partitions.error());
  const std::string_view text = request.param("id");
  std::size_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error != std::errc() || end != text.data() + text.size() || id >= partitions->size())
    return problem(Problem::invalid_argument,
                   "the id must be a number from 0 to " + std::to_string(partitions->size() - 1));
  return json_response(partition_json(id, (*partitions)[id], node));
}

}  // namespace

Json partition_counts(const node::Node& node) {
  const dmap::MapStatus status = node.map()->status();
  const auto count = [&](const auto& condition) {
    return std::count_if(status.partitions.begin(), status.partitions.end(), condition);
  };
  const std::string id = node.id();
  Json json;
  json.set("total", status.partitions.size());
  json.set("owned", count([&](const dmap::PartitionStatus& one) {
             return !one.owners.empty() && one.owners.front() == id;
           }));
  json.set("moving", count(is_moving));
  return json;
}

void add_partition_routes(Router& router, node::Node& node) {
  router.add("GET", "/v1/partitions", Role::viewer,
             [&node](const Request& request) { return list_partitions(request, node); });
  router.add("GET", "/v1/partitions/{id}", Role::viewer,
             [&node](const Request& request) { return get_partition(request, node); });
}

}  // namespace goakt::admin
