#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/type.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/fields.h"
#include "goakt/remote/wire/payload.h"
#include "goakt/remote/wire/payload_type.h"
#include "goakt/remote/wire/sentinel.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>

namespace goakt::wire {

// A decoded payload: a message of a user or of the runtime.
using Incoming = std::variant<Message, Sentinel>;

// What to do with a payload of an unknown type: reject it, as nodes do with messages to their
// actors, or keep its bytes as an UnknownMessage, as tools do.
enum class UnknownTypes : std::uint8_t { refuse, keep };

// Encodes and decodes the messages of remote actors. All protobuf messages are supported. Register
// other types, under the same name on all nodes:
//
//   serializers.add<Order>(Format::cbor, "main.order");
//
// Corresponds to the serializers of GoAkt's remote configuration. Register all types before the
// node starts; after that, the object is thread-safe.
class GOAKT_INTERNAL_API Serializers {
 public:
  // Error: invalid_argument if the name is empty, or if the name or the type is registered already.
  template <class M>
  [[nodiscard]] Status add(Format format, std::string_view name = builtin_name<M>()) {
    return add(PayloadType::of<M>(format, name));
  }

  [[nodiscard]] Status add(PayloadType type);

  // The result refers to the message, which must not change until the payload has been written.
  // Error: invalid_message if no serializer exists for the type.
  [[nodiscard]] Result<OutgoingPayload> encode(const Message& message) const;

  // Error: invalid_message, with GoAkt's text.
  [[nodiscard]] Result<Incoming> decode(std::string_view payload,
                                        UnknownTypes unknown = UnknownTypes::refuse) const;
  // The two steps of decode(), for callers on the hot path. decode_protobuf() returns nullopt if
  // the payload is not a protobuf message that this process knows; call decode_other() then.
  static std::optional<Message> decode_protobuf(std::string_view payload);
  [[nodiscard]] Result<Incoming> decode_other(std::string_view payload,
                                              UnknownTypes unknown = UnknownTypes::refuse) const;

  // Convert between the MessageType::name of a registered type and its name in payloads. Other
  // names are returned as they are.
  std::string payload_name(std::string_view type_name) const;
  std::string type_name(std::string_view payload_name) const;

 private:
  // These also find the messages of streams, and return null for an unknown type.
  const PayloadType* find(const MessageType& type) const;
  const PayloadType* find(std::string_view name) const;

  std::map<std::string, PayloadType, std::less<>> by_name_;
  std::unordered_map<const MessageType*, const PayloadType*> by_type_;
};

}  // namespace goakt::wire
