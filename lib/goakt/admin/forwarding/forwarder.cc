#include "goakt/admin/forwarding/forwarder.h"

#include "goakt/admin/forwarding/datacenter_routing.h"
#include "goakt/admin/forwarding/member_request.h"
#include "goakt/admin/forwarding/remoting_adapter.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/routes/grains.h"
#include "goakt/admin/routes/member_routes.h"
#include "goakt/admin/routes/members.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/maintenance/maintenance.h"
#include "goakt/net/endpoint.h"
#include "goakt/node/node.h"
#include "goakt/wire/member_requests.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// How often one request follows an actor to another node.
constexpr int kMaxFollowedMoves = 3;

// The node that the request names in its query, or in its path if that node must handle it. Empty
// if it names none. Any member handles GET /v1/nodes/{node}, because it also describes members that
// do not respond.
std::string named_node(const Request& request) {
  constexpr std::string_view kNodes = "/v1/nodes/";
  std::string_view path = request.path;
  if (!path.starts_with(kNodes)) return std::string(request.query_value("node"));
  path.remove_prefix(kNodes.size());
  const auto slash = std::min(path.find('/'), path.size());
  const std::string_view action = path.substr(slash);
  const bool is_handled_there = action.size() > 1 || request.method == "PATCH";
  std::string name;
  if (!is_handled_there) return std::string(request.query_value("node"));
  if (!percent_decode(path.substr(0, slash), name)) return {};
  return name;
}

// The top-level actor that the request is about: "shop" for /v1/actors/shop%2Ftill/ask, for
// /v1/tree?root=shop, and for a list of its children or a new one. Empty if it is not about one
// actor.
std::string named_actor(const Request& request) {
  constexpr std::string_view kActors = "/v1/actors/";
  std::string_view path = request.path;
  std::string name;
  if (path == "/v1/tree") {
    name = request.query_value("root");
  } else if (path == "/v1/actors" && request.is_safe()) {
    name = request.query_value("parent");
  } else if (path == "/v1/actors") {
    if (const auto body = Json::parse(request.body); body && body->is_object())
      name = body->text("parent");
  } else if (path.starts_with(kActors)) {
    path.remove_prefix(kActors.size());
    if (path.ends_with("/move")) return {};  // any member moves the actors of any other
    if (!percent_decode(path.substr(0, path.find('/')), name)) return {};
  }
  if (name.starts_with('/')) name.erase(0, 1);  // requires an exact name
  return name.substr(0, name.find('/'));
}

// Returns the other member that has the operation of the request, as its id says, if it is present.
std::optional<cluster::MemberInfo> find_operation_owner(const Request& request, node::Node& node) {
  constexpr std::string_view kOperations = "/v1/operations/op-";
  if (!request.path.starts_with(kOperations)) return std::nullopt;
  const std::string_view id = std::string_view(request.path).substr(kOperations.size());
  for (cluster::MemberInfo& member : known_members(node))
    if (!member.self && member.is_present() && member.node &&
        id.starts_with(manage::Operations::member_tag(member.node->remoting_address().text())))
      return std::move(member);
  return std::nullopt;
}

bool is_leaving(node::Node& node) {
  return node.maintenance() != nullptr &&
         node.maintenance()->placement().states()->own().state == cluster::NodeState::leaving;
}

// Normalises "10.0.0.4:50052" or "[::1]:50052"; localhost is accepted as well. Returns nothing if
// the text is not an address.
std::optional<std::string> parse_remoting_address(std::string_view text) {
  const auto address = parse_host_port(text);
  if (!address || address->port == 0) return std::nullopt;
  const std::string ip = address->host == "localhost" ? "127.0.0.1" : address->host;
  const auto endpoint = net::Endpoint::parse(ip, address->port);
  if (!endpoint) return std::nullopt;
  return endpoint->to_string();
}

// Returns the id of the member with that remoting address if it has failed, so that nobody waits
// for its response.
std::optional<std::string> find_failed(std::string_view remoting_address, node::Node& node) {
  for (const cluster::MemberInfo& member : known_members(node))
    if (member.state == gossip::State::dead && member.node &&
        member.node->remoting_address().text() == remoting_address)
      return member.id;
  return std::nullopt;
}

// Any member can stop such an actor.
bool runs_nowhere(const Error& lookup) {
  return lookup.is(ErrorCode::relocation_in_progress) || lookup.is(ErrorCode::quarantined);
}

bool reports_missing_actor(const Response& response) {
  if (response.status != http_status(Problem::actor_not_found)) return false;
  const auto details = Json::parse(response.body);
  return details && details->text("code") == problem_code(Problem::actor_not_found);
}

// Asks the request's node where its actor is now, because this node may have cached an old address.
// Returns a value for `target_node`.
tl::expected<std::string, ProblemDetails> find_current_node(const Request& request,
                                                            node::Node& node) {
  if (request.target_node.empty()) {
    const auto other = node.find_other_node(request.actor);
    if (!other) return problem(other.error());
    if (*other) return **other;
    if (!node.find(request.actor)) return problem(errors::actor_not_found(request.actor));
    return std::string();
  }
  const auto found = peer_of(request, node).ask(wire::FindActor{request.actor});
  if (!found && found.error().is(ErrorCode::address_not_found)) return problem(found.error());
  if (!found) return problem(no_response(request.target_node, found.error()));
  const bool is_here = found->host_port() == own_remoting_address(node);
  return std::string(is_here ? "" : found->host_port());
}

}  // namespace

std::optional<std::string> find_peer(const std::string& name, node::Node& node) {
  if (name.empty() || check_is_this_node(name, node)) return std::nullopt;
  auto address = parse_remoting_address(name);
  const auto member = find_member(node, name);
  if (!member || (address && member->id != name)) return address;
  if (!member->node || member->node->remoting_port == 0) return std::nullopt;
  return member->node->remoting_address().text();
}

NodeRouter::NodeRouter(node::Node& node, const Router& here, AdminMetrics& admin_metrics)
    : node_(node), here_(here) {
  add_peer_routes(peer_routes_, here, node, admin_metrics);
  add_member_routes(member_routes_, here, node, admin_metrics);
}

tl::expected<void, ProblemDetails> NodeRouter::route(Request& request) const {
  if (request.has_query("nodes")) {
    if (!request.is_safe() || query_flag(request, "watch"))
      return problem(Problem::invalid_argument, "nodes is for GET requests without watch");
    return {};
  }
  const std::string name = named_node(request);
  auto address = find_peer(name, node_);
  if (const auto owner = find_operation_owner(request, node_))
    address = owner->node->remoting_address().text();
  if (name.empty() && !address && !is_leaving(node_)) {
    auto elsewhere = route_to_datacenter(request, node_);
    if (!elsewhere) return problem(std::move(elsewhere).error());
    // The actors of this cluster are routed by their names.
    if (*elsewhere && !find_goaktd(node_, **elsewhere)) address = *std::move(elsewhere);
  }
  if (const std::string actor = named_actor(request); !actor.empty() && name.empty() && !address) {
    // Nothing has been sent yet, so the client can safely turn to another endpoint.
    if (is_leaving(node_) && !node_.find(actor))
      return problem(Problem::stopping, "the node is leaving the cluster");
    auto other = node_.find_other_node(actor);
    if (other)
      address = *std::move(other);
    else if (request.method != "DELETE" || !runs_nowhere(other.error()))
      return problem(other.error());
    if (node_.cluster() != nullptr) request.actor = actor;
  }
  if (const auto grain = grain_to_route(request); grain && name.empty() && !address) {
    const auto record = find_grain_elsewhere(*grain, node_);
    if (!record) return problem(record.error());
    if (*record) address = (*record)->owner.node.text();
  }
  if (!address) {
    if (auto details = check_scope(request, node_)) return problem(*std::move(details));
    return {};
  }
  if (node_.remoting() == nullptr && request.role != Role::none) {
    return problem(
        ProblemDetails(Problem::feature_disabled, "remoting is disabled on this node")
            .with_hint("set remoting.enabled = true on this node and on the other one; by "
                       "default only members of a cluster connect to each other"));
  }
  if (const auto failed = find_failed(*address, node_); failed && request.role != Role::none)
    return problem(Problem::node_unreachable, *failed + " has failed");
  if (const auto member = find_member(node_, name);
      member && member->state == gossip::State::left && request.role != Role::none)
    return problem(Problem::node_unreachable, member->id + " has left the cluster");
  request.target_node = *address;
  return {};
}

Response NodeRouter::dispatch(Request& request) const {
  Response response = routes_for(request).dispatch(request);
  // A change is not repeated, because the error may be that of the actor's own code.
  if (request.actor.empty() || !request.is_safe()) return response;
  for (int moves = 0; moves < kMaxFollowedMoves && reports_missing_actor(response); ++moves) {
    auto current = find_current_node(request, node_);
    if (!current && current.error().code() == Problem::actor_not_found) break;
    if (!current) return current.error().to_response(request);
    // It may be the same node, if the actor was starting there.
    request.target_node = *std::move(current);
    response = routes_for(request).dispatch(request);
  }
  return response;
}

void NodeRouter::route_again(Request& request) const {
  if (request.actor.empty()) return;
  if (const auto other = node_.find_other_node(request.actor))
    request.target_node = other->value_or("");
}

const Router& NodeRouter::routes_for(const Request& request) const {
  if (request.has_query("nodes")) return member_routes_;
  if (request.target_node.empty()) return here_;
  return request.is_safe() && find_goaktd(node_, request.target_node) ? member_routes_
                                                                      : peer_routes_;
}

}  // namespace goakt::admin
