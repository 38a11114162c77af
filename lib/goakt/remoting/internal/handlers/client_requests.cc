#include "goakt/actor/cluster/directory.h"
#include "goakt/actor/grains/grain_access.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/remoting/internal/client_permissions.h"
#include "goakt/remoting/internal/handlers/pending_ask.h"
#include "goakt/remoting/internal/payloads.h"
#include "goakt/remoting/internal/typed_handlers.h"

#include <internal/client.pb.h>
#include <memory>
#include <string>
#include <utility>

// The requests of goakt::Client (wire/internal/client.proto). This node sends their messages as its
// own code would.

namespace goakt::remoting {

using goaktd::v1::ClientMessageRequest;
using goaktd::v1::ClientResponse;
using goaktd::v1::ClientSpawnRequest;

namespace {

// Lets the client try another node.
RequestResult<void> check_serves_clients(const LocalNode& node) {
  const auto refuse = [](const Error& why) {
    wire::RemoteError error = wire::to_remote_whole(why);
    error.code = RemoteCode::unavailable;
    return tl::unexpected(std::move(error));
  };
  if (!node.check_enabled()) return refuse(Error(ErrorCode::system_shutting_down));
  if (node.options.has_joined && !node.options.has_joined())
    return refuse(Error(ErrorCode::cluster_quorum, "this node has not joined the cluster"));
  return {};
}

ClientResponse empty_response(const LocalNode& node) {
  ClientResponse response;
  response.set_is_cordoned(is_cordoned(node));
  return response;
}

void acknowledge_call(const LocalNode& node, Responder& responder, const Status& status) {
  if (status) return responder.send(empty_response(node));
  responder.fail(wire::to_remote_whole(status.error()));
}

Result<Message> read_client_message(const LocalNode& node, const ClientMessageRequest& query,
                                    const Request& request) {
  GOAKT_CHECK(check_client_payload(query.message()));
  GOAKT_CHECK(check_client_headers(request.metadata.headers));
  GOAKT_TRY(Message message, decode(node.serializers(), query.message(), wire::UnknownTypes::keep));
  auto context = node.context_of(request.metadata.headers, true);
  if (!context) return fail(ErrorCode::invalid_argument, context.error().message);
  return std::move(message).with_whole_context(*std::move(context));
}

template <class Receiver>
void ask_for_client(LocalNode& node, const Receiver& receiver, Message message, Duration timeout,
                    Responder responder) {
  const auto respond = [&node](Result<Message> reply, Responder& to) -> Status {
    GOAKT_TRY(const Message value, std::move(reply));
    GOAKT_TRY(const wire::OutgoingPayload payload, encode(node.serializers(), value));
    ClientResponse response = empty_response(node);
    response.set_reply(payload.to_string());
    to.send(response);
    return {};
  };
  node.runtime.ask(receiver, std::move(message), {},
                   time_after(node.runtime.clock().now(), timeout),
                   *new PendingAsk(node, std::move(responder), true, respond));
}

void call_grain(LocalNode& node, const GrainId& id, Message message, Duration ask_timeout,
                Responder responder) {
  if (Status valid = id.validate(); !valid) return acknowledge_call(node, responder, valid);
  if (ask_timeout > Duration::zero())
    return ask_for_client(node, id, std::move(message), ask_timeout, std::move(responder));
  if (!node.runtime.ports().grains && !GrainAccess(node.system).options_of(id.kind()))
    return acknowledge_call(node, responder, fail(ErrorCode::grain_not_registered));
  static_cast<void>(node.runtime.tell(id, std::move(message), {}));
  acknowledge_call(node, responder, {});
}

// The same as ActorSystem::tell and ask do with a name, without blocking.
void call_actor(LocalNode& node, const std::string& name, Message message, Duration ask_timeout,
                Responder responder) {
  if (Status valid = names::check_user_actor(name); !valid)
    return acknowledge_call(node, responder, valid);
  const auto deliver = [&node, owner = node.shared_from_this(), name, ask_timeout,
                        held = std::make_shared<Message>(std::move(message)),
                        to = std::make_shared<Responder>(std::move(responder))](Result<Pid> actor) {
    const bool is_ask = ask_timeout > Duration::zero();
    // The handle of the name resolves it again if the address is outdated.
    if (is_ask && actor && !actor->is_local())
      actor = node.runtime.ports().directory->handle_of(name);
    if (!actor) return acknowledge_call(node, *to, unexpected(std::move(actor).error()));
    if (is_ask) return ask_for_client(node, *actor, std::move(*held), ask_timeout, std::move(*to));
    const bool has_room = node.runtime.tell_if_room(*actor, *held, {});
    acknowledge_call(node, *to, has_room ? Status() : fail(ErrorCode::mailbox_full));
  };
  const auto& directory = node.runtime.ports().directory;
  if (const Pid local = node.runtime.find({}, name); local && !local.is_stopping())
    return deliver(local);
  if (!directory) return deliver(unexpected(errors::actor_not_found(name)));
  if (const Pid cached = directory->cached(name)) return deliver(cached);
  directory->resolve(name, node.runtime.posted<Pid>(deliver));
}

void call_for_client(LocalNode& node, const Request& request, Responder responder) {
  ClientMessageRequest query;
  if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
    return responder.abort();
  if (auto serves = check_serves_clients(node); !serves) return responder.fail(serves.error());
  if (query.message().empty()) return acknowledge_call(node, responder, {});
  const GrainId grain = GrainId::from_escaped(query.grain());
  if (query.is_repeated() && !GrainAccess(node.system).is_durable(grain.kind()))
    return responder.fail({RemoteCode::failed_precondition, "the receiver is not a durable grain"});
  auto message = read_client_message(node, query, request);
  if (!message) return acknowledge_call(node, responder, unexpected(std::move(message).error()));
  const Duration ask_timeout(query.ask_timeout());
  if (query.grain().empty())
    return call_actor(node, query.actor(), *std::move(message), ask_timeout, std::move(responder));
  call_grain(node, grain, *std::move(message), ask_timeout, std::move(responder));
}

RequestResult<ClientResponse> spawn_for_client(const LocalNode& node,
                                               const ClientSpawnRequest& query) {
  const Result<Pid> actor = node.system.spawn_on(query.actor_name(), query.kind());
  if (!actor) return tl::unexpected(wire::to_remote_whole(actor.error()));
  ClientResponse response = empty_response(node);
  response.set_address(actor->path());
  return response;
}

}  // namespace

void add_client_requests(Handlers& handlers, LocalNode& node) {
  handlers.set(ClientMessageRequest::descriptor()->full_name(),
               [&node](const Request& request, Responder responder) {
                 call_for_client(node, request, std::move(responder));
               });
  handle_change<ClientSpawnRequest, ClientResponse>(
      handlers, node, "spawn",
      [&node](const auto& query, const Request&) -> RequestResult<BlockingWork<ClientResponse>> {
        if (auto serves = check_serves_clients(node); !serves)
          return tl::unexpected(serves.error());
        return BlockingWork<ClientResponse>(
            [&node, query] { return spawn_for_client(node, query); });
      });
}

}  // namespace goakt::remoting
