#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/address.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/delivery_commands.h"
#include "goakt/remote/wire/payload.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

// Sentinels: payloads of the runtime itself, which are sent like messages of actors. Instead of a
// type name, they begin with eight bytes that cannot begin any other payload.
namespace goakt::wire {

// The wire form of goakt::PoisonPill, the message that stops the receiving actor.
struct PoisonPill {};

// The wire form of goakt::Terminated, the message that notifies a watcher that an actor has
// stopped.
struct Terminated {
  Address actor;
  std::chrono::sys_time<std::chrono::nanoseconds> at;
};

// The receiver of an asynchronous reply: an actor, by its address; a grain, by KIND/NAME; or a
// pending ask on the node that receives the reply.
enum class ReplyKind : std::uint8_t { actor, grain, client };

// The wire form of GoAkt's Request, which is an asynchronous ask. The sender handles other messages
// while it waits, and the reply arrives as an AsyncResponse. Only protobuf messages are supported.
struct AsyncRequest {
  std::string correlation_id;
  ReplyKind reply_kind = ReplyKind::actor;
  std::string reply_to;
  Message message;
};

// The reply to an AsyncRequest: a message, or the text of an error.
struct AsyncResponse {
  std::string correlation_id;
  Message message;
  std::string error;
};

using Sentinel = std::variant<PoisonPill, Terminated, AsyncRequest, AsyncResponse, DeliveryCommand>;

// Returns nullopt if the payload is not a sentinel, or an invalid one.
GOAKT_INTERNAL_API std::optional<Sentinel> parse_sentinel(std::string_view payload);

GOAKT_INTERNAL_API OutgoingPayload encode(const PoisonPill& pill);
GOAKT_INTERNAL_API OutgoingPayload encode(const Terminated& terminated);
// Error: invalid_message if the message is not a protobuf message, or if `reply_to` does not match
// `reply_kind`.
[[nodiscard]] GOAKT_INTERNAL_API Result<OutgoingPayload> encode(const AsyncRequest& request);
[[nodiscard]] GOAKT_INTERNAL_API Result<OutgoingPayload> encode(const AsyncResponse& response);
// Error: invalid_message if the command lacks required fields, because its receiver would reject
// it.
[[nodiscard]] GOAKT_INTERNAL_API Result<OutgoingPayload> encode(const DeliveryCommand& command);

}  // namespace goakt::wire
