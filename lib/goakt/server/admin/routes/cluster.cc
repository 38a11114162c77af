#include "goakt/base/formats/percent_encoding.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/datacenters.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

using cluster::Liveness;

// Returns the time since this member has seen the state of a member, or the owner of a partition,
// change.
Duration time_unchanged(const operations::LocalNode& node, const operations::Cluster& joined) {
  const WallTime now = SystemClock::instance().wall();
  const auto map = need_map(node);
  Duration unchanged = map ? (*map)->status().epoch_age : kLongestTimespan;
  for (const cluster::Member& member : joined.roster.members())
    unchanged = std::min<Duration>(unchanged, now - member.gossip.since);
  return std::max(unchanged, Duration::zero());
}

HandlerResult get_cluster(const operations::LocalNode& node, const operations::Health& health,
                          const Request&, const operations::Cluster& joined) {
  const cluster::ClusterView view = node.view();
  std::array<std::size_t, 4> counts{};
  std::size_t paused = 0;
  for (const cluster::Member& member : joined.roster.members())
    ++(is_paused(member, node) ? paused : counts[static_cast<std::size_t>(member.gossip.liveness)]);
  Json members;
  for (const Liveness state :
       {Liveness::alive, Liveness::suspect, Liveness::failed, Liveness::left})
    members.set(state_word(state), counts[static_cast<std::size_t>(state)]);
  if (paused != 0) members.set("paused", paused);
  const auto facts = joined.gossip.gossip_stats();
  Json json;
  json.set("kind", "Cluster").set("system", node.system().name()).set("node", node.name());
  const cluster::Member* const leader = view.leader();
  json.set("leader", leader != nullptr ? leader->name : "").set("members", std::move(members));
  json.set("quorum", view.quorum()).set("hasQuorum", view.has_quorum());
  Json obstacles = Json::array();
  for (const operations::Check& check : health.readiness())
    if (!check.ok) obstacles.push_back(std::string(check.name) + ": " + check.detail);
  json.set("notReady", std::move(obstacles));
  json.set("healthScore", facts.health).set("newsQueued", facts.queued);
  if (const auto split = joined.authority.split_brain())
    json.set("splitBrain", split_brain_json(*split, node));
  if (joined.lease != nullptr) json.set("storeLease", store_lease_json(*joined.lease));
  add_datacenter(json, node);
  if (const auto map = need_map(node)) json.set("partitions", partition_counts(**map, node.id()));
  json.set("unchangedMs", time_unchanged(node, joined) / std::chrono::milliseconds(1));
  return json_response(json);
}

// An actor and its node. `document` is the document Actor that the node has sent.
Json place_json(const Json& document) {
  Json json;
  for (const char* const key : {"name", "actorKind", "node", "address", "state"})
    json.set(key, document.text(key));
  json.set("source", "live");
  return json;
}

// What the registry alone says about an actor, because its node does not respond.
Json registered_place(std::string_view name, const std::string& host_port,
                      const operations::LocalNode& node) {
  Json json;
  json.set("name", name).set("node", node.name_of(host_port));
  json.set("address", "goakt://" + std::string(node.system().name()) + "@" + host_port + "/" +
                          std::string(name));
  json.set("source", "registry");
  return json;
}

// Finds the nodes that run an actor of that name. If the cluster has an actor registry, the
// registry knows the node of a top-level actor; otherwise all members are asked.
HandlerResult find_node_of_actor(const Router& here, const operations::LocalNode& node,
                                 const Request& request, const operations::Cluster&) {
  const std::string_view name = request.query_value("actor");
  if (name.empty()) return problem(Problem::invalid_argument, "the parameter actor is required");
  const std::string_view top = name.substr(0, name.find('/'));
  auto owner = find_other_node(node, top);
  if (!owner) return problem(owner.error());
  std::vector<cluster::Member> asked = present_members(node);
  if (*owner)
    std::erase_if(
        asked, [&](const cluster::Member& member) { return member.address().text() != **owner; });

  Request about_actor = request;
  about_actor.path = "/v1/actors/" + percent_encode(name);
  about_actor.query.clear();
  MemberResponses responses(std::move(about_actor), asked, here, node);
  Json items = Json::array();
  std::string failures;
  for (const cluster::Member& member : asked) {
    const Response response = responses.next();
    const auto document = Json::parse(response.body);
    if (response.status == 200 && document)
      items.push_back(place_json(*document));
    else if (response.status != 404 && response.status != http_status(Problem::peer_unsupported))
      failures += (failures.empty() ? "" : "; ") +
                  (document ? document->text("detail") : member.name + ": invalid response");
  }
  // The actor may have left this node while the members were asked.
  if (items.items().empty() && !*owner) owner = find_other_node(node, top);
  if (!owner) return problem(owner.error());
  if (items.items().empty() && *owner) items.push_back(registered_place(name, **owner, node));
  if (!items.items().empty()) return json_response(list_json(std::move(items)));
  if (!failures.empty()) return problem(Problem::node_unreachable, std::move(failures));
  return problem(ProblemDetails(Problem::actor_not_found,
                                "no actor named \"" + std::string(name) + "\" on any node")
                     .with_hint("names are case sensitive: goaktctl tree"));
}

}  // namespace

void add_cluster_routes(Router& router, const operations::LocalNode& node,
                        const operations::Health& health) {
  router.add("GET", "/v1/cluster", Role::viewer,
             with_part(node, need_cluster,
                       std::bind_front(get_cluster, std::cref(node), std::cref(health))));
  router.add("GET", "/v1/partitions/lookup", Role::viewer,
             with_part(node, need_cluster,
                       std::bind_front(find_node_of_actor, std::cref(router), std::cref(node))));
}

}  // namespace goakt::admin
