#pragma once

#include "goakt/actor/message/envelope.h"

namespace google::protobuf {
class Message;
}

namespace goakt::internal {

// The type must be a protobuf type.
inline const google::protobuf::Message& protobuf_of(const MessageType& type, const void* value) {
  return *static_cast<const google::protobuf::Message*>(type.codec->as_protobuf(value));
}

// Returns the value of the message as its protobuf base class, or null if it is of another type.
inline const google::protobuf::Message* as_protobuf(const Envelope& message) {
  const WireCodec* const codec = message.type->codec;
  if (codec == nullptr || codec->as_protobuf == nullptr) return nullptr;
  return &protobuf_of(*message.type, message.value());
}

}  // namespace goakt::internal
