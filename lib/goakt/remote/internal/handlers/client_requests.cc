#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/message/key_refusal.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/remote/internal/client_permissions.h"
#include "goakt/remote/internal/handlers/pending_ask.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/typed_handlers.h"

#include <internal/client.pb.h>
#include <memory>
#include <string>
#include <utility>

// The requests of goakt::Client (remote/wire/internal/client.proto). This node sends their messages
// as its own code would.

namespace goakt::remote {

using goaktd::v1::ClientLookupRequest;
using goaktd::v1::ClientMessageRequest;
using goaktd::v1::ClientResponse;
using goaktd::v1::ClientSpawnRequest;

namespace {

// Lets the client try another node.
RequestResult<void> check_serves_clients(const HandlerContext& node) {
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

ClientResponse empty_response(const HandlerContext& node) {
  ClientResponse response;
  response.set_is_cordoned(is_cordoned(node));
  return response;
}

void acknowledge_call(const HandlerContext& node, Responder& responder, const Status& status) {
  if (status) return responder.send(empty_response(node));
  responder.fail(wire::to_remote_whole(status.error()));
}

// Refuses a key that the receiver would not honour, or leaves that to the node that has its kind.
Result<Message> with_checked_key(const HandlerContext& node, const ClientMessageRequest& query,
                                 Message message) {
  if (message.idempotency_key().empty()) return message;
  const GrainAccess grains(node.system);
  const GrainId grain = GrainId::from_escaped(query.grain());
  if (grains.is_durable(grain.kind())) return message;
  std::optional<bool> is_durable;
  if (query.grain().empty() || grains.options_of(grain.kind())) is_durable = false;
  MessageAttributes attributes = message.attributes();
  GOAKT_CHECK(goakt::internal::check_receiver_of_key(attributes, is_durable));
  return std::move(message).with_attributes(std::move(attributes));
}

Result<Message> read_client_message(const HandlerContext& node, const ClientMessageRequest& query,
                                    const Request& request) {
  GOAKT_CHECK(check_client_payload(query.message()));
  GOAKT_CHECK(check_client_headers(request.metadata.headers));
  GOAKT_TRY(Message message, decode(node.serializers(), query.message(), wire::UnknownTypes::keep));
  auto context = node.context_of(request.metadata.headers, true);
  if (!context) return fail(ErrorCode::invalid_argument, context.error().message);
  return with_checked_key(node, query, std::move(message).with_whole_context(*std::move(context)));
}

template <class Receiver>
void ask_for_client(HandlerContext& node, const Receiver& receiver, Message message,
                    Duration timeout, Responder responder) {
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

void call_grain(HandlerContext& node, const GrainId& id, Message message, Duration ask_timeout,
                Responder responder) {
  if (Status valid = id.validate(); !valid) return acknowledge_call(node, responder, valid);
  if (ask_timeout > Duration::zero())
    return ask_for_client(node, id, std::move(message), ask_timeout, std::move(responder));
  if (!node.runtime.ports().grains && !GrainAccess(node.system).options_of(id.kind()))
    return acknowledge_call(node, responder, fail(ErrorCode::grain_not_registered));
  static_cast<void>(node.runtime.tell(id, std::move(message), {}));
  acknowledge_call(node, responder, {});
}

// Finds a top-level actor of this cluster, without blocking.
void find_for_client(const HandlerContext& node, const std::string& name,
                     const std::function<void(Result<Pid>)>& done) {
  if (Status valid = names::check_user_actor(name); !valid)
    return done(unexpected(std::move(valid).error()));
  if (const Pid local = node.runtime.actors().find({}, name); local && !local.is_stopping())
    return done(local);
  const auto& directory = node.runtime.ports().directory;
  if (!directory) return done(unexpected(errors::actor_not_found(name)));
  directory->resolve(name, node.runtime.tasks().posted<Pid>(done));
}

// The same as ActorSystem::tell and ask do with a name, without blocking.
void call_actor(HandlerContext& node, const std::string& name, Message message,
                Duration ask_timeout, Responder responder) {
  const auto deliver = [&node, owner = node.shared_from_this(), name, ask_timeout,
                        held = std::make_shared<Message>(std::move(message)),
                        to = std::make_shared<Responder>(std::move(responder))](Result<Pid> actor) {
    const bool is_ask = ask_timeout > Duration::zero();
    // The handle of the name resolves it again if the address is outdated.
    if (is_ask && actor && !actor->is_local())
      actor = node.runtime.ports().directory->handle_of(name);
    if (!actor) return acknowledge_call(node, *to, unexpected(std::move(actor).error()));
    if (is_ask) return ask_for_client(node, *actor, std::move(*held), ask_timeout, std::move(*to));
    Reservation place;
    const bool has_room = node.runtime.tell_if_room(*actor, *held, {}, place);
    acknowledge_call(node, *to, has_room ? Status() : fail(ErrorCode::mailbox_full));
  };
  const auto& directory = node.runtime.ports().directory;
  // A message does not wait for the confirmation of a cached address.
  if (directory && names::check_user_actor(name) && !node.runtime.actors().find({}, name))
    if (const Pid cached = directory->cached(name)) return deliver(cached);
  find_for_client(node, name, deliver);
}

void call_for_client(HandlerContext& node, const Request& request, Responder responder) {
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

RequestResult<ClientResponse> spawn_for_client(const HandlerContext& node,
                                               const ClientSpawnRequest& query) {
  const Result<Pid> actor = node.system.spawn_on(query.actor_name(), query.kind());
  if (!actor) return tl::unexpected(wire::to_remote_whole(actor.error()));
  ClientResponse response = empty_response(node);
  response.set_address(actor->path());
  return response;
}

void look_up_for_client(HandlerContext& node, const Request& request, Responder responder) {
  ClientLookupRequest query;
  if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
    return responder.abort();
  if (auto serves = check_serves_clients(node); !serves) return responder.fail(serves.error());
  find_for_client(node, query.actor_name(),
                  [owner = node.shared_from_this(),
                   to = std::make_shared<Responder>(std::move(responder))](Result<Pid> actor) {
                    if (!actor && !actor.error().is(ErrorCode::actor_not_found))
                      return to->fail(wire::to_remote_whole(actor.error()));
                    ClientResponse response = empty_response(*owner);
                    if (actor) response.set_address(actor->path());
                    to->send(response);
                  });
}

// A certificate is not enough, so that an application cannot operate the cluster by default.
Status check_operator(const TokenHolder& holder, std::string_view action) {
  if (holder.is_operator) return {};
  const std::string problem =
      holder.name.empty() ? "the client has no known token" : holder.name + " has a lower role";
  return fail(ErrorCode::permission_denied,
              std::string(action) + " requires a token with the role operator, but " + problem);
}

// Blocks.
Status command_for_client(const HandlerContext& node, const std::string& name,
                          RemoteCommand command, Duration timeout) {
  GOAKT_TRY(const Pid actor,
            block_on_call<Pid>([&](auto done) { find_for_client(node, name, done); }));
  if (command == RemoteCommand::stop) return actor.stop_blocking(timeout);
  if (command == RemoteCommand::restart) return actor.restart_blocking(timeout);
  if (!actor.is_local())
    return block_on_call<void>(
        [&](auto done) { node.runtime.handles().command(actor, command, timeout, done); });
  reinstate_blocking(actor);
  return {};
}

template <class Query>
void add_client_command(Handlers& handlers, HandlerContext& node, std::string_view action,
                        RemoteCommand command) {
  using Work = BlockingWork<ClientResponse>;
  handle_change<Query, ClientResponse>(
      handlers, node, action,
      [&node, action, command](const Query& query, const Request& request) -> RequestResult<Work> {
        if (auto serves = check_serves_clients(node); !serves)
          return tl::unexpected(serves.error());
        if (Status allowed = check_operator(node.token_holder(request), action); !allowed)
          return tl::unexpected(wire::to_remote_whole(allowed.error()));
        return Work([&node, name = query.actor_name(), command,
                     timeout = time_left(node, request)]() -> RequestResult<ClientResponse> {
          if (Status done = command_for_client(node, name, command, timeout); !done)
            return tl::unexpected(wire::to_remote_whole(done.error()));
          return empty_response(node);
        });
      });
}

}  // namespace

void add_client_requests(Handlers& handlers, HandlerContext& node) {
  handlers.set(ClientMessageRequest::descriptor()->full_name(),
               [&node](const Request& request, Responder responder) {
                 call_for_client(node, request, std::move(responder));
               });
  handlers.set(ClientLookupRequest::descriptor()->full_name(),
               [&node](const Request& request, Responder responder) {
                 look_up_for_client(node, request, std::move(responder));
               });
  handle<goaktd::v1::ClientKindsRequest>(
      handlers, [&node](const auto&, const Request&) -> RequestResult<ClientResponse> {
        if (auto serves = check_serves_clients(node); !serves)
          return tl::unexpected(serves.error());
        ClientResponse response = empty_response(node);
        for (const std::string& kind : node.options.client_kinds) response.add_kinds(kind);
        return response;
      });
  add_client_command<goaktd::v1::ClientStopRequest>(handlers, node, "stop", RemoteCommand::stop);
  add_client_command<goaktd::v1::ClientRestartRequest>(handlers, node, "restart",
                                                       RemoteCommand::restart);
  add_client_command<goaktd::v1::ClientReinstateRequest>(handlers, node, "reinstate",
                                                         RemoteCommand::reinstate);
  handle_change<ClientSpawnRequest, ClientResponse>(
      handlers, node, "spawn",
      [&node](const auto& query, const Request&) -> RequestResult<BlockingWork<ClientResponse>> {
        if (auto serves = check_serves_clients(node); !serves)
          return tl::unexpected(serves.error());
        return BlockingWork<ClientResponse>(
            [&node, query] { return spawn_for_client(node, query); });
      });
}

}  // namespace goakt::remote
