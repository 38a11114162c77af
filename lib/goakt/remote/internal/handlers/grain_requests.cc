#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/messages.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/base/problem/ask_outcome.h"
#include "goakt/remote/internal/handlers/async_request.h"
#include "goakt/remote/internal/handlers/pending_ask.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/wire/durations.h"

#include <algorithm>
#include <chrono>
#include <internal/remoting.pb.h>
#include <utility>

// GoAkt's requests for grains, which Go nodes and clients send to any node. This one passes them on
// if another has the grain.

namespace goakt::remote {

namespace {

// How long GoAkt waits for the handler of a tell.
constexpr Duration kGrainTellTimeout = std::chrono::seconds(5);
constexpr Duration kActivationRequestTimeout = std::chrono::seconds(30);

// For requests whose responses have no content.
template <class Response>
Status acknowledge(Result<Message> reply, Responder& responder) {
  if (!reply && !is_success_without_reply(reply.error()))
    return unexpected(std::move(reply).error());
  responder.send(Response());
  return {};
}

// The errors are those of GoAkt.
RequestResult<GrainId> read_grain_id(const std::string& value) {
  const auto invalid = [](const std::string& why) {
    return reject(RemoteCode::invalid_argument,
                  why + std::string(error_text(ErrorCode::invalid_grain_identity)));
  };
  const auto slash = value.find('/');
  if (slash == std::string::npos) return invalid("");
  const std::string_view name = std::string_view(value).substr(slash + 1);
  if (names::is_reserved(name))
    return reject(RemoteCode::failed_precondition, errors::reserved_name(value));
  if (name.size() > names::kMaxLength)
    return invalid("grain name is too long. Maximum length is 255\n");
  if (Status checked = names::check_actor(name); !checked)
    return invalid(checked.error().message() + '\n');
  // GoAkt does not check kinds.
  if (!GrainId(value.substr(0, slash), "0").validate())
    return reject(RemoteCode::internal_error, Error(ErrorCode::grain_not_registered));
  GrainId id = GrainId::from_escaped(value);
  if (Status valid = id.validate(); !valid) return invalid(valid.error().message() + '\n');
  return id;
}

struct GrainMessage {
  GrainId id;
  Message message;
  ContextRef context;
};

template <class Query>
RequestResult<GrainMessage> read_grain_message(const HandlerContext& node, const Query& query,
                                               const Request& request) {
  const internalpb::Grain& grain = query.grain();
  if (auto ok = node.check_enabled().and_then(
          [&] { return node.check_host(grain.host(), grain.port()); });
      !ok)
    return tl::unexpected<wire::RemoteError>(ok.error());
  GrainMessage call;
  GOAKT_REQUEST_TRY(call.context,
                    node.context_of(request.metadata.headers, request.is_from_goaktd));
  if constexpr (requires { query.message(); }) {
    // The grain may be on a node that knows the type.
    const bool may_pass_on = request.is_from_goaktd || node.runtime.ports().grains != nullptr;
    auto message = decode(node.serializers(), query.message(), unknown_types(may_pass_on));
    if (!message) return reject(RemoteCode::invalid_argument, message.error());
    call.message = *std::move(message);
  } else {
    call.message = Message::make<ActivateGrain>();
  }
  if (call.context) call.message = std::move(call.message).with_whole_context(call.context);
  GOAKT_REQUEST_TRY(call.id, read_grain_id(grain.grain_id().value()));
  if (node.runtime.ports().grains == nullptr &&
      !GrainAccess(node.system).options_of(call.id.kind()))
    return reject(RemoteCode::internal_error, Error(ErrorCode::grain_not_registered));
  return call;
}

// Sets the handler void function(const Query&, const Request&, GrainMessage, Responder).
template <class Query, class F>
void handle_grain(Handlers& handlers, HandlerContext& node, F function) {
  handlers.set(Query::descriptor()->full_name(), [&node, function](const Request& request,
                                                                   Responder responder) {
    Query query;
    if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
      return responder.abort();
    auto call = read_grain_message(node, query, request);
    if (!call) return responder.fail(call.error());
    function(node, query, request, *std::move(call), std::move(responder));
  });
}

TimePoint limit_of(const HandlerContext& node, const Request& request, Duration timeout) {
  const TimePoint limit =
      time_after(node.runtime.clock().now(), std::max(timeout, Duration::zero()));
  return std::min(limit, request.deadline.value_or(limit));
}

void ask_grain(HandlerContext& node, const internalpb::RemoteAskGrainRequest& query,
               const Request& request, GrainMessage call, Responder responder) {
  const auto respond = [&node](Result<Message> reply, Responder& to) -> Status {
    GOAKT_TRY(const Message message, std::move(reply));
    GOAKT_TRY(const wire::OutgoingPayload payload, encode(node.serializers(), message));
    internalpb::RemoteAskGrainResponse response;
    response.set_message(payload.to_string());
    to.send(response);
    return {};
  };
  node.runtime.ask(call.id, std::move(call.message), {},
                   limit_of(node, request, wire::to_nanoseconds(query.request_timeout())),
                   *new PendingAsk(node, std::move(responder), request.is_from_goaktd, respond));
}

// GoAkt acknowledges a tell when the grain has handled it, unless it is one-way.
void tell_grain(HandlerContext& node, const internalpb::RemoteTellGrainRequest& query,
                const Request& request, GrainMessage call, Responder responder) {
  using Response = internalpb::RemoteTellGrainResponse;
  if (auto* const asynchronous = call.message.as<wire::AsyncRequest>()) {
    if (!answer_async_request(node, call.id, std::move(*asynchronous), std::move(call.context)))
      return responder.fail(
          {RemoteCode::invalid_argument, "asynchronous requests must come from actors"});
  } else if (query.one_way()) {
    static_cast<void>(node.runtime.tell(call.id, std::move(call.message), {}));
  } else {
    return node.runtime.ask(call.id, std::move(call.message), {},
                            limit_of(node, request, kGrainTellTimeout),
                            *new PendingAsk(node, std::move(responder), request.is_from_goaktd,
                                            &acknowledge<Response>));
  }
  responder.send(Response());
}

void activate_grain(HandlerContext& node, const internalpb::RemoteActivateGrainRequest& query,
                    const Request& request, GrainMessage call, Responder responder) {
  using Response = internalpb::RemoteActivateGrainResponse;
  // After any error, GoAkt removes the record. So a grain that is merely busy must not be asked.
  if (GrainAccess(node.system).find(call.id).is_running()) return responder.send(Response());
  const TimePoint limit = limit_of(node, request, kActivationRequestTimeout);
  auto* const handler =
      new PendingAsk(node, std::move(responder), query.only_here(), &acknowledge<Response>);
  const auto& directory = node.runtime.ports().grains;
  if (directory) directory->forget(call.id);
  if (!directory || !query.only_here())
    return node.runtime.ask(call.id, std::move(call.message), {}, limit, *handler);
  const ActivationCause cause{node.serializers().type_name(query.message_type())};
  // Not through the grain's queue, which may be waiting for the node that has sent this request.
  directory->activate_here(call.id, cause, [handler](Result<Pid> grain) {
    // The messages that follow wait in its mailbox, however long it takes to start.
    handler->on_reply(std::move(grain).map([](const Pid&) { return Message::make<Ack>(); }));
  });
}

}  // namespace

void add_grain_requests(Handlers& handlers, HandlerContext& node) {
  handle_grain<internalpb::RemoteAskGrainRequest>(handlers, node, &ask_grain);
  handle_grain<internalpb::RemoteTellGrainRequest>(handlers, node, &tell_grain);
  handle_grain<internalpb::RemoteActivateGrainRequest>(handlers, node, &activate_grain);
}

}  // namespace goakt::remote
