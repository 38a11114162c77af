#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/plugin/schema/message_types.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace goakt {
struct Kind;
}

// Conversion of messages from and to protobuf's JSON mapping, for both HTTP ports and the HTTP
// client. Time and memory are linear in the input.
namespace goakt::schema {

// Creates a message of the type from JSON. A type without a C++ class in this process, known from a
// descriptor set, is sent as bytes. `receiver` is the kind of the actor that will get the message,
// if it is known. Errors: unhandled, before any parsing, if that kind has no handler for the type;
// invalid_message with the path of the mistake, or if the type is unknown.
[[nodiscard]] GOAKT_INTERNAL_API Result<Message> message_from_json(const MessageTypes& types,
                                                                   std::string_view type,
                                                                   std::string_view json,
                                                                   const Kind* receiver = nullptr);
// The same for protobuf's text format.
[[nodiscard]] GOAKT_INTERNAL_API Result<Message> message_from_text(const MessageTypes& types,
                                                                   std::string_view type,
                                                                   std::string_view text,
                                                                   const Kind* receiver = nullptr);
// The same for serialized bytes. The type may be unknown: the bytes are then sent as they are.
[[nodiscard]] GOAKT_INTERNAL_API Result<Message> message_from_bytes(std::string_view type,
                                                                    std::string_view bytes,
                                                                    const Kind* receiver = nullptr);

// Fails with invalid_message if a message from outside is nested so deeply that an application has
// no room to wrap it. validated_message() includes this check. `types` defaults to the compiled
// ones.
[[nodiscard]] GOAKT_INTERNAL_API Status check_depth(const Message& message,
                                                    const MessageTypes* types = nullptr);

// How an application has encoded a message.
enum class Encoding : std::uint8_t { json, binary };

// The result of validated_message(), which parses and validates a message from an untrusted sender.
// It holds the message and an estimate of the message's size in memory.
struct Validated {
  Message message;
  std::size_t size;
};

// Like message_from_json(), for a sender that is not trusted. Both encodings pass the same
// validation before the message is created: it has no unknown field, enumerator or type at any
// depth, has a JSON form, and takes at most `max_size` bytes of memory.
[[nodiscard]] GOAKT_INTERNAL_API Result<Validated> validated_message(
    const MessageTypes& types, std::string_view type, std::string_view content, Encoding encoding,
    std::size_t max_size, const Kind* receiver = nullptr);

// Error: unhandled, which the functions above report, if the kind has no handler for the type.
[[nodiscard]] GOAKT_INTERNAL_API Status check_handled(std::string_view type, const Kind* receiver);

// Whether JSON has the scalar, repeated and map fields whose values are the defaults.
enum class Defaults : std::uint8_t { omitted, printed };

// Converts a message to JSON. A message that has no JSON form, because its type or one that it
// contains is unknown, becomes {"@type": name, "@raw": base64}; a C++ type without a wire format
// becomes {"@type": name}.
[[nodiscard]] GOAKT_INTERNAL_API std::string json_from_message(
    const MessageTypes& types, const Message& message, Defaults defaults = Defaults::printed);

// Says whether a protobuf message contains fields, types or enumerators that this node's schema
// does not define. Such parts cannot be printed properly as JSON. They may come from a newer
// version of the schema.
struct UnknownParts {
  bool has_fields = false;  // whose numbers are not reserved; the JSON lacks them
  bool has_names = false;   // of types or enumerators; the JSON has their bytes or numbers instead

  bool any() const { return has_fields || has_names; }
};

struct Printed {
  std::string json;
  UnknownParts unknown = {};
};

// As json_from_message(), but also says whether the result is complete.
[[nodiscard]] GOAKT_INTERNAL_API Printed print_message(const MessageTypes& types,
                                                       const Message& message,
                                                       Defaults defaults = Defaults::printed);
// Returns {"@type": name, "@raw": base64}, which loses nothing.
[[nodiscard]] GOAKT_INTERNAL_API std::string raw_json(const Message& message);

// Returns the body of a request to another service. Error: invalid_argument.
[[nodiscard]] Result<std::string> print_json_request(const google::protobuf::Message& request);
// Reads the body of its response, and ignores unknown fields. Error: invalid_response, which quotes
// no value.
[[nodiscard]] Status parse_json_response(std::string_view json, google::protobuf::Message& reply);
// Reads the body of a request to a webhook in the same way. Error: invalid_message.
[[nodiscard]] Status parse_json_event(std::string_view json, google::protobuf::Message& event);

}  // namespace goakt::schema
