#pragma once

#include "goakt/base/result.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/plugin/schema/message_types.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Protobuf's JSON mapping (https://protobuf.dev/programming-guides/json/), between JSON and the
// wire format. Both directions take time and memory in proportion to their input, and create no
// message objects, whose size would depend on their types.
//
// The converter of protobuf 3.21 is not safe for untrusted input. It expands a FieldMask
// quadratically, buffers a nested Any once per level, prints nested Anys without a limit on their
// depth, and never finishes a truncated packed field inside an Any.
namespace goakt::schema {

// The maximum number of nested messages, which is that of protobuf's binary parser. The entry of a
// map and the content of an Any each count as one.
inline constexpr int kMaxMessageDepth = 100;

// Where JSON comes from. A caller must know the type, and gets its mistakes quoted. A service may
// send more fields than the type has, enumerators in its own spelling, and secrets, which no error
// may quote.
enum class JsonSource : std::uint8_t { caller, service };

// Returns the serialized message that `json` describes. Error: invalid_message with the path of the
// first mistake.
[[nodiscard]] Result<std::string> json_to_wire(const MessageTypes& types,
                                               const google::protobuf::Descriptor& type,
                                               std::string_view json, JsonSource source);

// Returns the JSON form of a serialized message. Returns nothing if the bytes are invalid or the
// message has no such form, for example because of an Any of an unknown type. Otherwise it sets
// `unknown`, unless that is null.
std::optional<std::string> wire_to_json(const MessageTypes& types,
                                        const google::protobuf::Descriptor& type,
                                        std::string_view bytes, Defaults defaults,
                                        UnknownParts* unknown = nullptr);

}  // namespace goakt::schema
