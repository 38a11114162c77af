#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The partitions of the distributed map, as this member sees them.
namespace goakt::admin {

namespace {

struct MapMember {
  const operations::LocalNode& node;
  std::size_t replica_count;
};

// Returns the partitions, or a problem if there are none.
tl::expected<std::vector<dmap::PartitionStatus>, ProblemDetails> partitions_of(
    const dmap::MapService& map) {
  dmap::MapStatus status = map.status();
  if (!status.is_ready || status.partitions.empty())
    return problem(Problem::starting, "this node has not received its partitions yet");
  return std::move(status.partitions);
}

bool is_moving(const dmap::PartitionStatus& partition) {
  return partition.owners.size() > 1;
}

Json partition_json(std::size_t id, const dmap::PartitionStatus& partition, const MapMember& self) {
  // Further members in the list are about to drop their copies.
  const auto wanted = self.replica_count - 1;
  Json backups = Json::array();
  for (std::size_t i = 0; i < std::min(wanted, partition.backups.size()); ++i)
    backups.push_back(self.node.name_of(partition.backups[i]));
  Json previous = Json::array();
  for (std::size_t i = 1; i < partition.owners.size(); ++i)
    previous.push_back(self.node.name_of(partition.owners[i]));
  const std::string& owner = partition.owners.front();
  Json json;
  json.set("kind", "Partition")
      .set("id", id)
      .set("owner", self.node.name_of(owner))
      .set("backups", std::move(backups));
  json.set("movingFrom", std::move(previous));
  if (owner == self.node.id().text()) json.set("entries", partition.primary_entries);
  return json;
}

HandlerResult list_partitions(const MapMember& self, const Request& request,
                              const dmap::MapService& map) {
  const auto partitions = partitions_of(map);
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
    if ((!only_owned || partition.owners.front() == self.node.id().text()) &&
        (!only_moving || is_moving(partition)))
      items.push_back(partition_json(id, partition, self));
  }
  return json_response(list_json(std::move(items)));
}

HandlerResult get_partition(const MapMember& self, const Request& request,
                            const dmap::MapService& map) {
  const auto partitions = partitions_of(map);
  if (!partitions) return problem(partitions.error());
  const std::string_view text = request.param("id");
  std::size_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error != std::errc() || end != text.data() + text.size() || id >= partitions->size())
    return problem(Problem::invalid_argument,
                   "the id must be a number from 0 to " + std::to_string(partitions->size() - 1));
  return json_response(partition_json(id, (*partitions)[id], self));
}

}  // namespace

Json partition_counts(const dmap::MapService& map, const cluster::MemberId& id) {
  const dmap::MapStatus status = map.status();
  const auto count = [&](const auto& condition) {
    return std::count_if(status.partitions.begin(), status.partitions.end(), condition);
  };

  Json json;
  json.set("total", status.partitions.size());
  json.set("owned", count([&](const dmap::PartitionStatus& one) {
             return !one.owners.empty() && one.owners.front() == id.text();
           }));
  json.set("moving", count(is_moving));
  return json;
}

void add_partition_routes(Router& router, const operations::LocalNode& node,
                          std::size_t replica_count) {
  const MapMember self{node, replica_count};
  router.add("GET", "/v1/partitions", Role::viewer,
             with_part(node, need_map, std::bind_front(list_partitions, self)));
  router.add("GET", "/v1/partitions/{id}", Role::viewer,
             with_part(node, need_map, std::bind_front(get_partition, self)));
}

}  // namespace goakt::admin
