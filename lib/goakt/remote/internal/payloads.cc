#include "goakt/remote/internal/payloads.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "goakt/base/address.h"
#include "goakt/remote/wire/belongings.h"
#include "goakt/remote/wire/sentinel.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>

namespace goakt::remote {

namespace {

// GoAkt has no Ack. It is sent as a google.protobuf.Empty in which field 100 is set, so that Go
// callers get a reply as well.
constexpr std::string_view kAckPayload("\0\0\0\x20\0\0\0\x15google.protobuf.Empty\xa0\x06\x01", 32);
// dead_letters.cc recognizes a wake-up by this name.
constexpr std::string_view kWakeUpName = "goakt::WakeUp";
constexpr std::string_view kActivatePayload("\0\0\0\x1c\0\0\0\x14goakt::ActivateGrain", 28);
constexpr std::string_view kWatchPayload("\0\0\0\x23\0\0\0\x1bgoakt::internal::WatchGrain", 35);
constexpr std::string_view kWatchReplyName = "goakt::internal::WatchGrainReply";
// By FlushGrain::Purpose. The body is one byte for the source, and then the node.
constexpr std::array<std::string_view, 3> kFlushNames = {"goakt::internal::FlushGrain",
                                                         "goakt::internal::FlushLeftovers",
                                                         "goakt::internal::FlushArrival"};
constexpr std::string_view kMovedTimersName = "goakt::internal::MovedTimers";

Result<wire::OutgoingPayload> encode_moved_timers(const goakt::internal::MovedTimers& moved) {
  internalpb::MovingBelongings encoded;
  wire::write_belongings({.timers = moved.timers}, encoded);
  return wire::OutgoingPayload::named(kMovedTimersName, encoded.SerializeAsString());
}

Result<Message> decode_moved_timers(std::string_view body) {
  internalpb::MovingBelongings encoded;
  if (!encoded.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_message, "the timers of a grain are invalid");
  return Message::of(goakt::internal::MovedTimers{wire::read_belongings(encoded).timers});
}

Result<Message> runtime_message(wire::Sentinel sentinel) {
  if (std::holds_alternative<wire::PoisonPill>(sentinel)) return Message::make<PoisonPill>();
  if (const auto* ended = std::get_if<wire::Terminated>(&sentinel))
    return Message::make<Terminated>(ended->actor.text(),
                                     std::chrono::time_point_cast<WallTime::duration>(ended->at));
  if (auto* command = std::get_if<wire::DeliveryCommand>(&sentinel))
    return Message::make<wire::DeliveryCommand>(std::move(*command));
  if (auto* request = std::get_if<wire::AsyncRequest>(&sentinel))
    return Message::make<wire::AsyncRequest>(std::move(*request));
  return fail(ErrorCode::invalid_message, "this node has not sent an asynchronous request");
}

}  // namespace

Result<wire::OutgoingPayload> encode(const wire::Serializers& serializers, const Message& message) {
  if (message.is<Ack>()) return wire::OutgoingPayload::raw_view(kAckPayload);
  if (const auto* wake_up = message.as<goakt::internal::WakeUp>())
    return wire::OutgoingPayload::named_view(kWakeUpName, wake_up->prefetch);
  if (message.is<ActivateGrain>()) return wire::OutgoingPayload::raw_view(kActivatePayload);
  if (message.is<goakt::internal::WatchGrain>())
    return wire::OutgoingPayload::raw_view(kWatchPayload);
  if (const auto* reply = message.as<goakt::internal::WatchGrainReply>())
    return wire::OutgoingPayload::named_view(kWatchReplyName, reply->activation);
  if (const auto* flush = message.as<goakt::internal::FlushGrain>())
    return wire::OutgoingPayload::named(kFlushNames.at(static_cast<std::size_t>(flush->purpose)),
                                        static_cast<char>(flush->source) + flush->node);
  if (const auto* moved = message.as<goakt::internal::MovedTimers>())
    return encode_moved_timers(*moved);
  if (message.is<PoisonPill>()) return wire::encode(wire::PoisonPill());
  if (const auto* ended = message.as<Terminated>()) {
    GOAKT_TRY(Address actor, Address::parse(ended->path));
    return wire::encode(wire::Terminated{std::move(actor), ended->terminated_at});
  }
  if (const auto* response = message.as<wire::AsyncResponse>()) return wire::encode(*response);
  if (const auto* command = message.as<wire::DeliveryCommand>()) return wire::encode(*command);
  return serializers.encode(message);
}

Result<Message> decode(const wire::Serializers& serializers, std::string_view payload,
                       wire::UnknownTypes unknown) {
  if (payload == kAckPayload) return Message::make<Ack>();
  if (payload == kActivatePayload) return Message::make<ActivateGrain>();
  if (payload == kWatchPayload) return Message::make<goakt::internal::WatchGrain>();
  if (auto message = wire::Serializers::decode_protobuf(payload)) return *std::move(message);
  if (const auto named = wire::read_named(payload)) {
    if (named->type_name == kWakeUpName)
      return Message::make<goakt::internal::WakeUp>(std::string(named->body));
    if (named->type_name == kMovedTimersName) return decode_moved_timers(named->body);
    if (named->type_name == kWatchReplyName)
      return Message::make<goakt::internal::WatchGrainReply>(std::string(named->body));
    using goakt::internal::FlushGrain;
    for (std::size_t purpose = 0; purpose < kFlushNames.size(); ++purpose)
      if (named->type_name == kFlushNames.at(purpose) && !named->body.empty())
        return Message::make<FlushGrain>(
            static_cast<FlushGrain::Purpose>(purpose),
            static_cast<GrainSource>(static_cast<std::uint8_t>(named->body.front())),
            std::string(named->body.substr(1)));
  }
  GOAKT_TRY(wire::Incoming incoming, serializers.decode_other(payload, unknown));
  if (auto* message = std::get_if<Message>(&incoming)) return std::move(*message);
  return runtime_message(std::get<wire::Sentinel>(std::move(incoming)));
}

}  // namespace goakt::remote
