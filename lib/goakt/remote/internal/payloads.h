#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/payload.h"
#include "goakt/remote/wire/serializers.h"

#include <string_view>

namespace goakt::remote {

// The header of a Terminated that has Terminated::moved_to, for which GoAkt's format has no room.
inline constexpr std::string_view kMovedToHeader = "Goaktd-Moved-To";
// The last header of a tell that has not come straight from its sender. Its value is the number of
// its GrainSource on the node that gets it.
inline constexpr std::string_view kPassedOnHeader = "Goaktd-Passed-On";

// Encodes a message of a user or of the runtime (Ack, WakeUp, ActivateGrain, WatchGrain,
// PoisonPill, Terminated, wire::AsyncResponse). The result refers to the message. Error:
// invalid_message.
Result<wire::OutgoingPayload> encode(const wire::Serializers& serializers, const Message& message);

// Decodes a payload to a message of a user or of the runtime (Ack, WakeUp, ActivateGrain,
// WatchGrain, PoisonPill, Terminated, wire::AsyncRequest). With UnknownTypes::keep, the result is
// that of Message::parse on this node. Error: invalid_message.
Result<Message> decode(const wire::Serializers& serializers, std::string_view payload,
                       wire::UnknownTypes unknown);

// An actor gets messages of unknown types from a goaktd, as it does from its own node. Others are
// told that the type is unknown, as by a Go node.
inline wire::UnknownTypes unknown_types(bool is_from_goaktd) {
  return is_from_goaktd ? wire::UnknownTypes::keep : wire::UnknownTypes::refuse;
}

}  // namespace goakt::remote
