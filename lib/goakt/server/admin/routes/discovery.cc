#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"

#include <optional>
#include <string>
#include <utility>

// How this node finds the other members of its cluster.
namespace goakt::admin {

namespace {

Json provider_json(const discovery::ProviderStatus& status) {
  Json addresses = Json::array();
  for (const std::string& address : status.addresses) addresses.push_back(address);
  const bool is_failing = status.failing_since.has_value();
  Json json;
  json.set("kind", "DiscoveryProvider").set("name", status.provider);
  json.set("state", is_failing ? "failing" : status.last_success ? "active" : "starting");
  json.set("addresses", std::move(addresses));
  const auto set_time = [&json](const char* key, const std::optional<WallTime>& time) {
    if (time) json.set(key, time_text(*time));
  };
  set_time("publishedSince", status.published_since);
  set_time("lastSuccess", status.last_success);
  set_time("failingSince", status.failing_since);
  if (is_failing) json.set("lastError", status.last_error);
  return json;
}

HandlerResult list_providers(const operations::LocalNode& node, const operations::Health& health) {
  if (health.has_started())
    if (const auto joined = need_cluster(node); !joined) return problem(joined.error());
  Json items = Json::array();
  for (const discovery::ProviderStatus& status : health.providers())
    items.push_back(provider_json(status));
  return json_response(list_json(std::move(items)));
}

}  // namespace

void add_discovery_routes(Router& router, const operations::LocalNode& node,
                          const operations::Health& health) {
  router.add("GET", "/v1/discovery", Role::viewer,
             [&node, &health](const Request&) { return list_providers(node, health); });
}

}  // namespace goakt::admin
