#include "goakt/server/admin/forwarding/peer_actor.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/wire/member_requests.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/actor_json.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace goakt::admin {

using remote::RemoteState;

namespace {

std::string remoting_address_of(const Peer& peer) {
  return join_host_port(peer.address.host, peer.address.port);
}

// Returns nothing instead of address_not_found. Nodes provide only the state of an actor that is
// not running, for example a suspended one, and respond to other requests as if it did not exist.
template <class T>
Result<std::optional<T>> if_known(Result<T> value) {
  if (value) return std::optional<T>(*std::move(value));
  if (value.error().is(ErrorCode::address_not_found)) return std::optional<T>();
  return unexpected(std::move(value).error());
}

Result<Json> peer_actor_header(const Peer& peer, const Address& actor, const char* document) {
  const std::string name = peer_name(actor);
  Json json;
  json.set("kind", document).set("name", actor.name()).set("address", actor.text());
  GOAKT_TRY(const auto kind, if_known(peer.ask(remote::GetKind{name})));
  if (kind) json.set("actorKind", *kind);
  json.set("node", peer.node_name);
  if (actor.has_parent()) json.set("parent", actor.parent_name());
  GOAKT_TRY(const std::string state, peer_state(peer, name));
  GOAKT_TRY(const bool relocatable, peer.ask(remote::IsInState{name, RemoteState::relocatable}));
  json.set("state", state).set("relocatable", relocatable);
  if (names::is_reserved(actor.name())) json.set("system", true);
  return json;
}

Json peer_metrics(const std::optional<ActorMetric>& known) {
  Json json = Json::object();
  if (!known) return json;
  const ActorMetric& metric = *known;
  json.set("uptimeSeconds", std::chrono::duration<double>(metric.uptime).count());
  json.set("processed", metric.processed).set("failures", metric.failures);
  json.set("restarts", metric.restarts).set("children", metric.children);
  return json;
}

}  // namespace

std::string peer_name(const Address& actor) {
  return std::string(actor.qualified_name());
}

Result<std::string> peer_state(const Peer& peer, const std::string& name) {
  GOAKT_TRY(const bool suspended, peer.ask(remote::IsInState{name, RemoteState::suspended}));
  if (suspended) return "suspended";
  GOAKT_TRY(const bool stopping, peer.ask(remote::IsInState{name, RemoteState::stopping}));
  if (stopping) return "stopping";
  GOAKT_TRY(const bool running, peer.ask(remote::IsInState{name, RemoteState::running}));
  return running ? "running" : "stopped";
}

Result<Json> peer_actor_summary(const Peer& peer, const Address& actor) {
  GOAKT_TRY(Json json, peer_actor_header(peer, actor, "ActorSummary"));
  GOAKT_TRY(const auto metric, if_known(peer.ask(remote::GetMetric{peer_name(actor)})));
  json.set("metrics", peer_metrics(metric));
  return json;
}

Result<Json> peer_actor_document(const Peer& peer, const Address& actor) {
  const std::string name = peer_name(actor);
  GOAKT_TRY(Json json, peer_actor_header(peer, actor, "Actor"));
  GOAKT_TRY(const bool singleton, peer.ask(remote::IsInState{name, RemoteState::singleton}));
  json.set("singleton", singleton);
  GOAKT_TRY(const auto role, if_known(peer.ask(remote::GetRole{name})));
  if (role && !role->empty()) json.set("role", *role);
  GOAKT_TRY(const auto passivation, if_known(peer.ask(remote::GetPassivation{name})));
  if (passivation) json.set("passivation", passivation_json(*passivation));
  GOAKT_TRY(const auto dependencies, if_known(peer.ask(remote::GetDependencies{name})));
  if (dependencies) {
    Json ids = Json::array();
    for (const std::string& id : *dependencies) ids.push_back(id);
    json.set("dependencies", std::move(ids));
  }
  GOAKT_TRY(const auto metric, if_known(peer.ask(remote::GetMetric{name})));
  Json metrics = peer_metrics(metric);
  if (metric) {
    metrics.set("reinstated", metric->reinstated).set("deadLetters", metric->dead_letters);
    metrics.set("stash", metric->stash_size);
    metrics.set("sinceLastMessageSeconds",
                std::chrono::duration<double>(metric->since_last_message).count());
  }
  json.set("metrics", std::move(metrics)).set("source", "live");
  return json;
}

Result<Json> remote_actor_document(const Request& request, const Peer& peer, const Address& actor,
                                   const operations::LocalNode& node) {
  if (const auto member = find_admin_member(node, remoting_address_of(peer))) {
    Request about_actor;
    about_actor.method = "GET";
    about_actor.path = "/v1/actors/" + percent_encode(peer_name(actor));
    about_actor.caller = request.caller;
    about_actor.role = request.role;
    about_actor.request_id = request.request_id;
    const Response response = ask_member(about_actor, *member, node);
    if (auto document = Json::parse(response.body); document && response.status == 200)
      return *std::move(document);
  }
  GOAKT_TRY(Json document, peer_actor_document(peer, actor));
  if (const auto* const datacenters = node.datacenters())
    for (const controlplane::Record& record : datacenters->snapshot().records)
      if (!datacenters->is_self(record.id) &&
          std::ranges::count(record.endpoints, actor.host_port()) != 0)
        document.set("datacenter", record.id);
  return document;
}

Result<Json> peer_subtree(const Peer& peer, const std::string& name, std::int64_t depth,
                          PeerTreeShape& shape) {
  Json json;
  json.set("name", name.substr(name.rfind('/') + 1));
  if (!names::is_reserved(name)) {
    GOAKT_TRY(const auto kind, if_known(peer.ask(remote::GetKind{name})));
    GOAKT_TRY(const std::string state, peer_state(peer, name));
    if (kind) json.set("kind", *kind);
    json.set("state", state);
    GOAKT_TRY(const auto metric, if_known(peer.ask(remote::GetMetric{name})));
    if (metric) {
      json.set("processed", metric->processed).set("restarts", metric->restarts);
      json.set("failures", metric->failures);
    }
  }
  GOAKT_TRY(auto known, if_known(peer.ask(wire::GetChildren{name})));
  if (!known) return json;
  std::vector<Address> children = *std::move(known);
  json.set("childCount", children.size());
  if (depth == 0 || shape.nodes_left <= 0) return json;
  std::sort(children.begin(), children.end(),
            [](const Address& a, const Address& b) { return a.name() < b.name(); });
  const std::size_t max = static_cast<std::size_t>(std::min(shape.max_children, shape.nodes_left));
  Json list = Json::array();
  std::size_t shown = 0;
  for (const Address& child : children) {
    if (shown == max) break;
    --shape.nodes_left;
    auto below = peer_subtree(peer, peer_name(child), depth - 1, shape);
    // A child that has stopped in the meantime is skipped.
    if (!below && !below.error().is(ErrorCode::address_not_found)) return below;
    if (below) list.push_back(*std::move(below));
    ++shown;
  }
  json.set("children", std::move(list));
  if (shown < children.size()) json.set("more", children.size() - shown);
  return json;
}

}  // namespace goakt::admin
