#include "goakt/server/admin/forwarding/remoting_adapter.h"

#include "goakt/base/errors.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/node/operations/lasting_changes.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/peer_actor.h"
#include "goakt/server/admin/resources/cursor.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/resources/spawn_body.h"
#include "goakt/server/admin/resources/spawn_plan.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace goakt::admin::remoting_adapter {

using remote::CommandActor;

namespace {

// For commands that wait for an actor to start or stop.
constexpr std::chrono::seconds kCommandTimeout{60};
// Each actor in a tree needs several calls.
constexpr std::int64_t kMaxTreeNodes = 2'000;
constexpr std::int64_t kLargestPeerPage = 1'000;

// The actor's name as the other node takes it, which requires exact names: without the leading
// slash that this node takes for the same purpose.
std::string_view name_of(const Request& request) {
  const std::string_view name = request.param("name");
  return name.substr(name.starts_with('/') ? 1 : 0);
}

// Converts the error of a call to another node.
tl::unexpected<ProblemDetails> call_problem(const Request& request,
                                            const operations::LocalNode& node, const Error& error) {
  const std::string target = node.name_of(request.target_node);
  const std::string where = " at " + target;
  if (error.is(ErrorCode::address_not_found)) {
    const std::string name(name_of(request));
    return problem(ProblemDetails(Problem::actor_not_found,
                                  name.empty() ? "no such actor" + where
                                               : "no actor named \"" + name + "\"" + where)
                       .with_hint("names are case sensitive: goaktctl tree --node " + target));
  }
  for (const ErrorCode code :
       {ErrorCode::request_timeout, ErrorCode::unreachable, ErrorCode::connection_lost,
        ErrorCode::remote_send_failure, ErrorCode::invalid_response})
    if (error.is(code)) return problem(no_response(target, error));
  return problem(error);
}

// An actor on another node.
struct Found {
  Peer peer;
  Address address;
};

Peer peer_of(const Request& request, const operations::LocalNode& node,
             Duration timeout = kCallTimeout) {
  return {*node.client(), parse_host_port(request.target_node).value_or(HostPort()),
          time_for_peer(request, timeout), node.name_of(request.target_node)};
}

Peer peer_at(const Address& actor, const operations::LocalNode& node, Duration timeout) {
  return {*node.client(), wire::node_of(actor), timeout, node.name_of(actor.host_port())};
}

tl::expected<Found, ProblemDetails> find_actor(const Request& request,
                                               const operations::LocalNode& node,
                                               Duration timeout = kCallTimeout) {
  Peer peer = peer_of(request, node, timeout);
  auto address = peer.ask(wire::FindActor{std::string(name_of(request))});
  if (!address) return call_problem(request, node, address.error());
  // A member of a cluster also finds the actors of others, but commands must reach their own node.
  const bool is_elsewhere = address->host_port() != request.target_node;
  if (is_elsewhere && !request.has_query("node"))  // it has moved since the request was routed
    return Found{peer_at(*address, node, timeout), *address};
  if (is_elsewhere)
    return problem(Problem::actor_not_found, "the actor " + std::string(name_of(request)) +
                                                 " runs on " + node.name_of(address->host_port()) +
                                                 ", not on " + node.name_of(request.target_node));
  return Found{std::move(peer), *std::move(address)};
}

tl::expected<Found, ProblemDetails> find_peer_user_actor(const Request& request,
                                                         const operations::LocalNode& node) {
  const std::string_view name = name_of(request);
  if (names::is_reserved(name.substr(name.rfind('/') + 1)))
    return problem(Problem::system_actor, std::string(name) + " belongs to the runtime");
  return find_actor(request, node);
}

HandlerResult document_of(const Request& request, const Found& actor,
                          const operations::LocalNode& node, int status = 200) {
  auto document = remote_actor_document(request, actor.peer, actor.address, node);
  if (!document) return call_problem(request, node, document.error());
  return json_response(*document, status);
}

// Collects up to `most` children, or all descendants with `deep`: parents before children and
// sorted by name. A cursor is a position in this order, so it must be stable.
Status walk(const Peer& peer, std::string_view above, bool deep, std::size_t most,
            std::vector<Address>& actors) {
  auto children = peer.ask(wire::GetChildren{std::string(above)});
  if (!children) {
    if (children.error().is(ErrorCode::address_not_found)) return {};
    return unexpected(std::move(children).error());
  }
  std::sort(children->begin(), children->end(),
            [](const Address& a, const Address& b) { return a.name() < b.name(); });
  for (const Address& child : *children) {
    if (actors.size() >= most) return {};
    actors.push_back(child);
    if (deep) GOAKT_CHECK(walk(peer, peer_name(child), deep, most, actors));
  }
  return {};
}

// Returns true if the request is fulfilled by an existing actor. Checked first, because a node
// responds to a spawn request for an existing name as if it had spawned the actor.
tl::expected<bool, ProblemDetails> exists_already(const Request& request,
                                                  const operations::LocalNode& node,
                                                  const Peer& peer,
                                                  const operations::SpawnRequest& spawn,
                                                  const std::string& full) {
  const auto there = peer.ask(wire::FindActor{full});
  if (!there && there.error().is(ErrorCode::address_not_found)) return false;
  if (!there) return call_problem(request, node, there.error());
  const auto kind = peer.ask(remote::GetKind{full});
  if (spawn.if_absent && kind && names::is_same_type(*kind, spawn.kind)) return true;
  return problem(Problem::already_exists,
                 "the actor " + full + " exists" + (kind ? " and is of kind " + *kind : ""));
}

// Returns the end of the summary of a plan that can stop descendants. Remoting lists only the
// children of an actor, and not even those while it is suspended.
std::string descendants_in_plan(const Request& request, const Found& actor, const char* lead) {
  if (!request.dry_run) return {};
  const auto children = actor.peer.ask(wire::GetChildren{std::string(name_of(request))});
  if (children && children->empty()) return {};
  const std::string known = !children ? "any children"
                            : children->size() == 1
                                ? "its child"
                                : "its " + std::to_string(children->size()) + " children";
  return lead + known + " with all descendants; the plan is incomplete, as remoting shows no more";
}

// A GoAkt (Go) node would ignore the role of a child, and only those of members are known.
Status check_role_of_peer_child(const Request& request, const operations::LocalNode& node,
                                const operations::SpawnRequest& spawn) {
  if (const auto member = find_admin_member(node, request.target_node))
    return operations::check_role_of_child(node, spawn, *member);
  if (spawn.parent.empty() || spawn.options.role.empty()) return {};
  return fail(ErrorCode::invalid_argument,
              "a child has the role of its parent, unless it runs on a goaktd of this cluster");
}

// A command for an existing actor.
Prepared plan_command(const Request& request, const operations::LocalNode& node,
                      const std::string& verb, CommandActor::Verb act) {
  auto actor = find_peer_user_actor(request, node);
  if (!actor) return problem(actor.error());
  const std::string name(name_of(request));
  std::string summary = "would " + verb + " " + name + " at " + actor->peer.node_name;
  if (act == CommandActor::Verb::restart)
    summary += descendants_in_plan(request, *actor, ", and may stop ");
  return PlannedChange{"actor." + verb, name, std::move(summary),
                       [&request, &node, actor = *std::move(actor), name, act]() -> HandlerResult {
                         const Peer peer = peer_at(actor.address, node, kCommandTimeout);
                         if (const Status done = peer.ask(CommandActor{act, name}); !done)
                           return call_problem(request, node, done.error());
                         return document_of(request, actor, node);
                       }};
}

}  // namespace

OrProblem<Address> look_up(const std::string& actor, const Request& request,
                           const operations::LocalNode& node) {
  auto address = peer_of(request, node).ask(wire::FindActor{actor});
  if (!address) return call_problem(request, node, address.error());
  return *std::move(address);
}

OrProblem<Pid> find_peer_pid(const Request& request, const operations::LocalNode& node,
                             Duration timeout) {
  const auto actor = find_actor(request, node, timeout);
  if (!actor) return problem(actor.error());
  const auto pid = node.client()->pid_of(actor->address);
  if (!pid) return problem(pid.error());
  return *pid;
}

Prepared ping(const Request& request, const operations::LocalNode& node) {
  const auto count = ping_count(request);
  if (!count) return problem(count.error());
  return PlannedChange{
      "node.ping", node.name_of(request.target_node), "would ping " + counted(*count, "time"),
      [&request, &node, count = *count]() -> HandlerResult {
        const Peer peer = peer_of(request, node);
        Json times = Json::array();
        for (std::int64_t i = 0; i < count; ++i) {
          const auto begin = std::chrono::steady_clock::now();
          // No actor has an empty name, so the node responds without a lookup.
          const auto found = peer.ask(wire::FindActor{""});
          if (!found && !found.error().is(ErrorCode::address_not_found))
            return call_problem(request, node, found.error());
          times.push_back(Duration(std::chrono::steady_clock::now() - begin).count());
        }
        Json json;
        json.set("node", node.name_of(request.target_node)).set("rttNanos", std::move(times));
        return json_response(json);
      }};
}

HandlerResult get_actor(const Request& request, const operations::LocalNode& node) {
  const auto actor = find_actor(request, node);
  if (!actor) return problem(actor.error());
  return document_of(request, *actor, node);
}

HandlerResult list_actors(const Request& request, const operations::LocalNode& node) {
  for (const auto& [key, value] : request.query) {
    if (key != "state" && key != "role" && key != "filter" && key != "sort" && key != "system")
      continue;
    return problem(
        Problem::peer_unsupported,
        "lists of actors on another node support prefix, kind and parent, but not " + key);
  }
  const auto limit = query_number(request, "limit", 100, 1, kLargestPeerPage);
  if (!limit) return problem(limit.error());
  const WallTime now = SystemClock::instance().wall();
  const std::string scope = "peer|" + request.target_node;
  auto cursor = Cursor::parse(request.query_value("page"), scope, now);
  if (!cursor) return problem(cursor.error());
  const std::size_t begin = cursor->position;
  const std::size_t end = begin + static_cast<std::size_t>(*limit);
  const Peer peer = peer_of(request, node);
  const std::string_view parent = request.query_value("parent");
  std::vector<Address> actors;
  if (const Status walked = parent.empty() ? walk(peer, names::kUserGuardian, true, end + 1, actors)
                                           : walk(peer, parent, false, end + 1, actors);
      !walked)
    return call_problem(request, node, walked.error());
  Json items = Json::array();
  const std::string_view prefix = request.query_value("prefix");
  const bool has_parent = prefix.find('/') != std::string_view::npos;
  for (std::size_t i = begin; i < std::min(end, actors.size()); ++i) {
    const std::string name = has_parent ? peer_name(actors[i]) : std::string(actors[i].name());
    if (!name.starts_with(prefix)) continue;
    auto summary = peer_actor_summary(peer, actors[i]);
    if (!summary && summary.error().is(ErrorCode::address_not_found))
      continue;  // stopped in the meantime
    if (!summary) return call_problem(request, node, summary.error());
    const std::string_view kind = request.query_value("kind");
    if (kind.empty() || names::is_same_type(summary->text("actorKind"), kind))
      items.push_back(*std::move(summary));
  }
  std::string next;
  if (actors.size() > end) {
    cursor->position = end;
    next = cursor->to_text(scope, now);
  }
  return json_response(list_json(std::move(items), std::move(next)));
}

HandlerResult get_tree(const Request& request, const operations::LocalNode& node) {
  const auto depth = query_number(request, "depth", 3, 0, 100);
  if (!depth) return problem(depth.error());
  const auto most = query_number(request, "maxChildren", 20, 1, 10'000);
  if (!most) return problem(most.error());
  const Peer peer = peer_of(request, node);
  PeerTreeShape shape{*most, kMaxTreeNodes};
  const std::string root(request.query_value("root"));
  const auto user =
      peer.ask(wire::FindActor{root.empty() ? std::string(names::kUserGuardian) : root});
  if (!user) return call_problem(request, node, user.error());
  Json children = Json::array();
  if (root.empty()) {
    const std::int64_t below = query_flag(request, "system") ? *depth : 0;
    auto system = peer_subtree(peer, std::string(names::kSystemGuardian), below, shape);
    if (!system) return call_problem(request, node, system.error());
    system->set("name", "system");
    children.push_back(*std::move(system));
  }
  auto tree = peer_subtree(peer, peer_name(*user), *depth, shape);
  if (!tree) return call_problem(request, node, tree.error());
  if (root.empty()) tree->set("name", "user");
  children.push_back(*std::move(tree));
  Json top;
  top.set("name", root.empty() ? std::string("root") : root).set("children", std::move(children));
  Json json;
  json.set("kind", "Tree")
      .set("system", user->system())
      .set("node", node.name_of(request.target_node));
  json.set("root", std::move(top));
  return json_response(json);
}

Prepared spawn_actor(const Request& request, const operations::LocalNode& node,
                     const operations::Spawner& spawner) {
  auto spawn = read_spawn(request, node);
  if (!spawn) return problem(std::move(spawn).error());
  // The placer respects cordons, which GoAkt's request to spawn does not report.
  if (spawn->parent.empty() && find_admin_member(node, request.target_node)) {
    spawn->node = request.target_node;
    return plan_spawn(request, *std::move(spawn), node, spawner);
  }
  if (const Status named = names::check_user_actor(spawn->name); !named)
    return problem(named.error());
  if (const Status fits = check_role_of_peer_child(request, node, *spawn); !fits)
    return problem(fits.error());
  const Peer peer = peer_of(request, node);
  const std::string full = spawn->full_name();
  const auto there = exists_already(request, node, peer, *spawn, full);
  if (!there) return problem(there.error());
  const std::string what =
      full + " of kind " + spawn->kind + " at " + node.name_of(request.target_node);
  return PlannedChange{
      "actor.spawn", spawn->name,
      *there ? "would do nothing: " + full + " exists" : "would start " + what,
      [&request, &node, spawn = *std::move(spawn), there = *there, full]() -> HandlerResult {
        const Peer starter = peer_of(request, node, kCommandTimeout);
        auto made = there ? starter.ask(wire::FindActor{full})
                          : starter.ask(remote::RemoteSpawn{spawn.name, spawn.kind, spawn.parent,
                                                            spawn.options});
        if (!made) return call_problem(request, node, made.error());
        operations::StopActor undo;
        if (!there)
          undo = [&] { return starter.ask(CommandActor{CommandActor::Verb::stop, full}); };
        if (const Status stored = operations::store_spawn(node, *made, undo); !stored)
          return call_problem(request, node, stored.error());
        HandlerResult reply = document_of(request, {starter, *made}, node, 201);
        if (reply) {
          reply->set_header("Location",
                            "/v1/actors/" + percent_encode(full) + "?node=" + request.target_node);
        }
        return reply;
      }};
}

Prepared stop_actor(const Request& request, const operations::LocalNode& node) {
  const std::string name(name_of(request));
  const auto actor = find_peer_user_actor(request, node);
  if (!actor && query_flag(request, "ifExists") && actor.error().code() == Problem::actor_not_found)
    return PlannedChange{"actor.stop", name, "would do nothing: " + name + " does not exist",
                         no_content};
  if (!actor) return problem(actor.error());
  return PlannedChange{"actor.stop", name,
                       "would stop " + name + " at " + actor->peer.node_name +
                           descendants_in_plan(request, *actor, ", and "),
                       [&request, &node, name, address = actor->address]() -> HandlerResult {
                         const Status stopped = operations::stop_and_store(node, address, [&] {
                           return peer_at(address, node, kCommandTimeout)
                               .ask(CommandActor{CommandActor::Verb::stop, name});
                         });
                         if (stopped || (stopped.error().is(ErrorCode::address_not_found) &&
                                         query_flag(request, "ifExists")))
                           return no_content();
                         return call_problem(request, node, stopped.error());
                       }};
}

Prepared restart_actor(const Request& request, const operations::LocalNode& node) {
  return plan_command(request, node, "restart", CommandActor::Verb::restart);
}

Prepared reinstate_actor(const Request& request, const operations::LocalNode& node) {
  return plan_command(request, node, "reinstate", CommandActor::Verb::reinstate);
}

}  // namespace goakt::admin::remoting_adapter
