#include "goakt/remote/client_call.h"

#include "goakt/base/checked_time.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/remote_error.h"

#include <chrono>
#include <internal/client.pb.h>
#include <string>
#include <utility>
#include <vector>

namespace goakt::remote {

namespace {

// The node reports the timeout of an ask itself, so that a slow actor is not taken for a silent
// node.
constexpr Duration kTimeToReportTimeout = std::chrono::seconds(1);

ClientAttempt read_refusal(std::string_view body) {
  using enum ClientAttempt::Outcome;
  auto error = wire::parse_error(body);
  if (!error) return {completed, unexpected(std::move(error).error())};
  ClientAttempt attempt{not_begun, unexpected(wire::from_remote(*error))};
  if (error->code == wire::RemoteCode::internal_error) attempt.outcome = completed;
  if (error->code == wire::RemoteCode::failed_precondition) attempt.outcome = not_repeatable;
  return attempt;
}

ClientAttempt read_attempt(const wire::Serializers& serializers,
                           const Result<duplex::Message>& received) {
  using enum ClientAttempt::Outcome;
  if (!received)
    return {received.error().code() == ErrorCode::unreachable ? not_begun : unanswered,
            unexpected(received.error().clone())};
  if (has_type(*received, wire::kErrorType)) return read_refusal(received->payload);
  goaktd::v1::ClientResponse response;
  if (Status read = read_response(received, response); !read)
    return {completed, unexpected(std::move(read).error())};
  ClientAttempt attempt{.is_cordoned = response.is_cordoned()};
  if (!response.address().empty()) attempt.result = Message::of(response.address());
  if (const auto& kinds = response.kinds(); !kinds.empty())
    attempt.result = Message::of(std::vector<std::string>(kinds.begin(), kinds.end()));
  if (!response.reply().empty())
    attempt.result = decode(serializers, response.reply(), wire::UnknownTypes::keep);
  return attempt;
}

}  // namespace

void attempt_call(Client& client, const HostPort& node, const ClientCall& call, Duration timeout,
                  std::function<void(ClientAttempt)> done) {
  using enum ClientCall::Type;
  const auto send = [&](const google::protobuf::MessageLite& request,
                        const MessageContext* context = nullptr) {
    client.send(
        node.host, node.port, request, saturated_sum(timeout, kTimeToReportTimeout),
        [&serializers = client.serializers(), done = std::move(done)](
            const Result<duplex::Message>& received) { done(read_attempt(serializers, received)); },
        context);
  };
  const auto about_actor = [&](auto request) {
    request.set_actor_name(call.actor);
    return request;
  };
  const auto send_command = [&](auto request) {
    send(about_actor(request), make_context({{"authorization", "Bearer " + call.token}}).get());
  };
  if (call.type == stop) return send_command(goaktd::v1::ClientStopRequest());
  if (call.type == restart) return send_command(goaktd::v1::ClientRestartRequest());
  if (call.type == reinstate) return send_command(goaktd::v1::ClientReinstateRequest());
  if (call.type == lookup) return send(about_actor(goaktd::v1::ClientLookupRequest()));
  if (call.type == kinds) return send(goaktd::v1::ClientKindsRequest());
  if (call.type == spawn) {
    auto request = about_actor(goaktd::v1::ClientSpawnRequest());
    request.set_kind(call.kind);
    return send(request);
  }
  goaktd::v1::ClientMessageRequest request;
  if (call.type == probe) return send(request);
  auto payload = encode(client.serializers(), call.message);
  if (!payload) return done({.result = unexpected(std::move(payload).error())});
  request.set_actor(call.actor);
  if (call.grain) request.set_grain(call.grain->escaped());
  request.set_message(payload->to_string());
  if (call.type == ask) request.set_ask_timeout(timeout.count());
  request.set_is_repeated(call.is_repeated);
  send(request, call.message.get()->context);
}

}  // namespace goakt::remote
