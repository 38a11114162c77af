#include "goakt/server/admin/forwarding/forwarder.h"

#include "goakt/base/errors.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/net/endpoint.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/remote/admin_request.h"
#include "goakt/server/admin/forwarding/datacenter_routing.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/remoting_adapter.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/common/query.h"

#include <optional>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// How often one request follows an actor to another node.
constexpr int kMaxFollowedMoves = 3;

// The remoting address of another node, or nothing for this one.
using OtherNode = std::optional<std::string>;

// The node that the request names itself, or an empty text.
std::string_view named_node(const Request& request) {
  return request.route->target.kind == Target::Kind::node ? request.param("node")
                                                          : request.query_value("node");
}

// The actor that the request is about, or an empty text.
std::string named_actor(const Request& request) {
  const Target& target = request.route->target;
  if (target.kind != Target::Kind::actor) return {};
  if (target.place == Target::Place::path) return std::string(request.param(target.key));
  if (target.place == Target::Place::query) return std::string(request.query_value(target.key));
  const auto body = Json::parse(request.body);
  return body && body->is_object() ? body->text(target.key) : std::string();
}

// Replaces the actor in the path or the query of the request.
void rename_actor(Request& request, const std::string& name) {
  const Route& route = *request.route;
  const std::string key(route.target.key);
  if (route.target.place == Target::Place::query) {
    request.query[key] = name;
    return;
  }
  request.params[key] = name;
  request.path.clear();
  for (const std::string& segment : route.segments)
    request.path +=
        "/" + (segment.starts_with('{')
                   ? percent_encode(request.param(segment.substr(1, segment.size() - 2)))
                   : segment);
}

// Returns "shop" for "shop/till", and for "/shop/till", which requires an exact name.
std::string top_level_name(std::string_view name) {
  if (name.starts_with('/')) name.remove_prefix(1);
  return std::string(name.substr(0, name.find('/')));
}

// The id of an operation says which member has it.
OtherNode find_operation_owner(std::string_view id, const operations::LocalNode& node) {
  const cluster::ClusterView view = node.view();
  for (const cluster::Member& member : view.peers()) {
    std::string address = member.address().text();
    if (id.starts_with("op-" + operations::Operations::member_tag(address))) return address;
  }
  return std::nullopt;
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

// Refuses a request for a member that has failed, so that nobody waits for its response, and one
// that names a member that has left.
OrProblem<void> check_reachable(const Request& request, std::string_view remoting_address,
                                const operations::LocalNode& node) {
  std::optional<cluster::Member> absent;
  for (cluster::Member& member : known_members(node)) {
    if (!member.has_metadata() || member.address().text() != remoting_address) continue;
    if (member.is_present()) return {};
    if (member.has_failed() || !named_node(request).empty()) absent = std::move(member);
  }
  if (absent) return problem(member_is_absent(*absent));
  return {};
}

bool reports_missing_actor(const Response& response) {
  if (response.status != http_status(Problem::actor_not_found)) return false;
  const auto details = Json::parse(response.body);
  return details && details->text("code") == problem_code(Problem::actor_not_found);
}

// Sets `request.actor` if the actor is looked up in this cluster.
OrProblem<OtherNode> find_node_of_named_actor(Request& request, const operations::LocalNode& node) {
  std::string name = named_actor(request);
  if (request.route->target.place != Target::Place::body && !is_leaving(node)) {
    const std::size_t size = name.size();
    auto elsewhere = route_to_datacenter(name, request, node);
    if (name.size() != size) rename_actor(request, name);
    // The actors of this cluster are found by their names.
    if (!elsewhere || (*elsewhere && !find_admin_member(node, **elsewhere))) return elsewhere;
  }
  const std::string actor = top_level_name(name);
  if (actor.empty()) return std::nullopt;
  // Nothing has been sent yet, so the client can safely turn to another endpoint.
  if (is_leaving(node) && !find_here(node, actor))
    return problem(Problem::stopping, "the node is leaving the cluster");
  const auto other = find_other_node(node, actor);
  // Any member can stop an actor that runs nowhere.
  if (!other && (request.method != "DELETE" || !operations::runs_nowhere(other.error())))
    return problem(other.error());
  if (node.cluster() != nullptr) request.actor = actor;
  return other.value_or(std::nullopt);
}

OrProblem<OtherNode> find_node_of_target(Request& request, const operations::LocalNode& node) {
  const Target::Kind kind = request.route->target.kind;
  if (kind == Target::Kind::operation)
    if (auto owner = find_operation_owner(request.param("id"), node)) return owner;
  if (const std::string name(named_node(request)); !name.empty()) return find_peer(name, node);
  if (kind == Target::Kind::actor) return find_node_of_named_actor(request, node);
  if (kind != Target::Kind::grain) return std::nullopt;
  const auto record = find_grain_elsewhere({request.param("kind"), request.param("name")}, node);
  if (!record) return problem(record.error());
  return *record ? OtherNode((*record)->owner.node.text()) : std::nullopt;
}

OrProblem<void> check_node_in_path(const Request& request, const operations::LocalNode& node) {
  if (request.route->target.kind != Target::Kind::node) return {};
  return check_is_this_node(request.param("node"), node);
}

// Refuses a request that names another node than this one, or an unknown one.
OrProblem<void> check_is_for_this_node(const Request& request, const operations::LocalNode& node) {
  if (auto details = check_scope(request, node)) return problem(*std::move(details));
  return check_node_in_path(request, node);
}

// Asks the request's node where its actor is now, because this node may have cached an old address.
// Returns a value for `target_node`.
OrProblem<std::string> find_current_node(const Request& request,
                                         const operations::LocalNode& node) {
  if (request.target_node.empty()) {
    const auto other = find_other_node(node, request.actor);
    if (!other) return problem(other.error());
    if (*other) return **other;
    if (!find_here(node, request.actor)) return problem(errors::actor_not_found(request.actor));
    return std::string();
  }
  const auto found = remoting_adapter::look_up(request.actor, request, node);
  if (!found) return problem(found.error());
  const bool is_here = found->host_port() == node.remoting_address();
  return std::string(is_here ? "" : found->host_port());
}

ProblemDetails cannot_forward(const Request& request, const operations::LocalNode& node) {
  // The member may have failed since the request was located.
  if (auto reachable = check_reachable(request, request.target_node, node); !reachable)
    return std::move(reachable).error();
  const char* const remedy = "use the admin API of that node: goaktctl --endpoint";
  if (node.cluster() != nullptr && !named_node(request).empty() &&
      !find_member(node, request.target_node))
    return ProblemDetails(Problem::node_not_found, request.target_node + " is not a member")
        .with_hint(std::string("see goaktctl members, or ") + remedy);
  return ProblemDetails(Problem::peer_unsupported, "remoting, the only connection to " +
                                                       node.name_of(request.target_node) +
                                                       ", does not support this request")
      .with_hint(node.cluster() == nullptr ? remedy : "only a goaktd that is a member supports it");
}

OrProblem<void> check_forwarded_size(const Request& request) {
  if (request.body.size() > remote::AdminRequest::kMaxBody)
    return problem(ProblemDetails(Problem::body_too_large,
                                  "the body has " + std::to_string(request.body.size()) +
                                      " bytes; the limit for another node is " +
                                      std::to_string(remote::AdminRequest::kMaxBody))
                       .with_hint("use the admin API of that node: goaktctl --endpoint"));
  return {};
}

}  // namespace

bool is_leaving(const operations::LocalNode& node) {
  return node.registry() != nullptr &&
         node.registry()->maintenance.placement().states()->own().state ==
             cluster::NodeState::leaving;
}

std::optional<std::string> find_peer(const std::string& name, const operations::LocalNode& node) {
  if (name.empty() || check_is_this_node(name, node)) return std::nullopt;
  auto address = parse_remoting_address(name);
  const auto member = find_member(node, name);
  if (!member || (address && member->id.text() != canonical_host_port(name))) return address;
  if (member->node.remoting_port == 0) return std::nullopt;
  return member->address().text();
}

OrProblem<void> Forwarder::locate(Request& request) const {
  auto datacenter = find_target_datacenter(request, node_);
  if (!datacenter) return problem(std::move(datacenter).error());
  request.target_datacenter = *std::move(datacenter);
  if (!request.target_datacenter.empty()) return {};
  // Other members need not know of it.
  request.query.erase("dc");
  if (request.has_query("nodes")) {
    if (!request.is_safe()) return problem(Problem::invalid_argument, "nodes is for GET requests");
    return check_node_in_path(request, node_);
  }
  // In this order, a member that joins between the two lookups is found.
  auto is_here = check_is_for_this_node(request, node_);
  const auto other = find_node_of_target(request, node_);
  if (!other) return problem(other.error());
  if (!*other) return is_here;
  // Some routes are public, but the state of other nodes is not.
  if (auto refusal = check_role(request, Role::viewer)) return problem(*std::move(refusal));
  if (node_.client() == nullptr) {
    return problem(
        ProblemDetails(Problem::feature_disabled, "remoting is disabled on this node")
            .with_hint("set remoting.enabled = true on this node and on the other one; by "
                       "default only members of a cluster connect to each other"));
  }
  if (auto reachable = check_reachable(request, **other, node_); !reachable) return reachable;
  request.target_node = **other;
  return {};
}

void Forwarder::locate_again(Request& request) const {
  if (request.actor.empty()) return;
  if (const auto other = find_other_node(node_, request.actor))
    request.target_node = other->value_or("");
}

Response Forwarder::dispatch(Request& request) const {
  if (request.actor.empty()) return dispatch_once(request);
  // A change is not repeated, because its error may be that of the actor's own code. So it is
  // forwarded only to a node that has just confirmed the address, and a read follows afterwards.
  if (!request.is_safe()) {
    if (is_forwarded_whole(request)) {
      auto current = find_current_node(request, node_);
      if (current)
        request.target_node = *std::move(current);
      else if (current.error().code() != Problem::actor_not_found)
        return problem_response(current.error(), request);
    }
    return dispatch_once(request);
  }
  Response response = dispatch_once(request);
  for (int moves = 0; moves < kMaxFollowedMoves && reports_missing_actor(response); ++moves) {
    auto current = find_current_node(request, node_);
    if (!current && current.error().code() == Problem::actor_not_found) break;
    if (!current) return problem_response(current.error(), request);
    // It may be the same node, if the actor was starting there.
    request.target_node = *std::move(current);
    response = dispatch_once(request);
  }
  return response;
}

Response Forwarder::dispatch_forwarded(Request& request) const {
  if (const auto is_here = check_is_for_this_node(request, node_); !is_here)
    return problem_response(is_here.error(), request);
  // The route then tells an actor that has just left from one that does not exist.
  if (named_node(request).empty() && node_.cluster() != nullptr)
    request.actor = top_level_name(named_actor(request));
  return run_route(request);
}

Response Forwarder::dispatch_once(const Request& request) const {
  if (!request.target_datacenter.empty())
    return run_route(request, [this](const Request& same) { return ask_datacenter(same); });
  if (request.has_query("nodes"))
    return run_route(request, [this](const Request& same) { return ask_nodes(same); });
  if (request.target_node.empty()) return run_route(request);
  return run_route(request, [this](const Request& same) { return ask_target_node(same); });
}

HandlerResult Forwarder::ask_datacenter(const Request& request) const {
  if (auto fits = check_forwarded_size(request); !fits) return problem(std::move(fits).error());
  return relay_.relay(request);
}

HandlerResult Forwarder::ask_nodes(const Request& request) const {
  if (auto refusal = check_role(request, Role::viewer)) return problem(*std::move(refusal));
  return ask_listed_members(request, router_, node_);
}

bool Forwarder::is_forwarded_whole(const Request& request) const {
  const Route& route = *request.route;
  if (!route.forwards || !find_admin_member(node_, request.target_node)) return false;
  // Members are usually configured alike, so this spares the other one a refusal in its audit log.
  return request.is_safe() || !route.by_remoting || trusts_nodes_;
}

HandlerResult Forwarder::ask_target_node(const Request& request) const {
  const Route& route = *request.route;
  const auto member =
      is_forwarded_whole(request) ? find_admin_member(node_, request.target_node) : std::nullopt;
  if (!member && route.from_records) return route.from_records(request);
  // A viewer only reads from members. Otherwise it could make this node connect to any address.
  if (!member || !request.is_safe())
    if (auto refusal = check_role(request, Role::operate)) return problem(*std::move(refusal));
  if (!route.forwards) return route.handler(request);
  if (!member)
    return route.by_remoting ? route.by_remoting(request) : problem(cannot_forward(request, node_));

  if (auto fits = check_forwarded_size(request); !fits) return problem(std::move(fits).error());
  const bool is_command = !request.is_safe() && route.by_remoting;
  MemberResponse response = ask_member(request, *member, node_);
  if (is_command && response.is_declined) return route.by_remoting(request);
  return Response(std::move(response));
}

}  // namespace goakt::admin
