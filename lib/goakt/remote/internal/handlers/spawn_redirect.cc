#include "goakt/remote/internal/handlers/spawn_redirect.h"

#include "goakt/base/address.h"
#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/placement_handler.h"

#include <chrono>
#include <functional>
#include <string>
#include <utility>

namespace goakt::remote {

using internalpb::RemoteSpawnRequest;
using internalpb::RemoteSpawnResponse;

namespace {

constexpr std::chrono::seconds kRedirectTimeout{30};

// Passes the request of another node on.
struct RedirectSpawn {
  using Response = RemoteSpawnResponse;
  RemoteSpawnRequest original;

  wire::Encoded<Response> encode(const HostPort& member) const {
    RemoteSpawnRequest query = original;
    query.set_host(member.host);
    query.set_port(member.port);
    // Only a goaktd sends the extension, so a request is redirected once at most.
    query.mutable_extension();
    return wire::expect<Response, Response>(std::move(query), std::identity());
  }
};

Result<RemoteSpawnResponse> spawn_at(const HandlerContext& node, const HostPort& member,
                                     RemoteSpawnRequest request) {
  return node.options.client->call(member, RedirectSpawn{std::move(request)}, kRedirectTimeout)
      .get();
}

// Returns the request for an ordinary actor with the options that GoAkt gives to a singleton.
RemoteSpawnRequest as_ordinary_actor(RemoteSpawnRequest request) {
  request.clear_singleton();
  request.set_relocatable(true);
  request.mutable_passivation_strategy()->mutable_long_lived();
  if (request.has_supervisor()) return request;
  for (const char* type : {"errors.InternalError", "errors.PanicError", "runtime.PanicNilError"}) {
    internalpb::SupervisorDirectiveRule& rule = *request.mutable_supervisor()->add_directives();
    rule.set_error_type(type);
    rule.set_directive(internalpb::SUPERVISOR_DIRECTIVE_STOP);
  }
  return request;
}

// A Go node would send the request for a singleton back to the oldest member, which is this one. So
// it starts an ordinary actor, and only the record says that it is a singleton.
Result<RemoteSpawnResponse> spawn_singleton_at_go_node(const HandlerContext& node,
                                                       const HostPort& member,
                                                       const RemoteSpawnRequest& request,
                                                       const RedirectedActor& actor) {
  PlacementHandler& placement = *node.options.placement;
  auto spawned = spawn_at(node, member, as_ordinary_actor(request));
  if (spawned) {
    if (const auto address = Address::parse(spawned->address()))
      placement.mark_singleton(*address, request.singleton().SerializeAsString());
    return spawned;
  }
  if (!spawned.error().is(ErrorCode::actor_already_exists)) return spawned;
  // The sender would accept only a record with the mark, which GoAkt may have overwritten.
  const auto existing = placement.find_same(actor);
  if (!existing) return spawned;
  RemoteSpawnResponse response;
  response.set_address(existing->text());
  return response;
}

}  // namespace

std::optional<Result<RemoteSpawnResponse>> redirect_spawn(const HandlerContext& node,
                                                          RemoteSpawnRequest request,
                                                          bool needs_go) {
  if (request.has_extension() || !node.options.client || !node.options.placement)
    return std::nullopt;
  const RedirectedActor actor{request.actor_name(), request.actor_type(), request.role(),
                              request.has_singleton(), needs_go};
  const auto other = node.options.placement->find_substitute(actor);
  if (!other) return std::nullopt;
  if (actor.is_singleton && !other->is_goaktd)
    return spawn_singleton_at_go_node(node, other->remoting, request, actor);
  return spawn_at(node, other->remoting, std::move(request));
}

}  // namespace goakt::remote
