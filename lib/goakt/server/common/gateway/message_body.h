#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/server/common/fields.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {
struct Kind;
}

namespace goakt::schema {
class MessageTypes;
}

namespace goakt::server {

inline constexpr std::string_view kProtobufType = "application/x-protobuf";

// The body of an HTTP request that carries a message for an actor. This struct holds the message's
// type name and its unparsed content. The content is untrusted, so it is not parsed until the
// receiver is known to handle that type. The request must outlive this object.
struct MessageBody {
  using Types = std::shared_ptr<const schema::MessageTypes>;

  static constexpr std::size_t kMaxMetadata = 8 * 1024;  // bytes of all keys and values

  enum class Format : std::uint8_t {
    wrapped_json,  // {"type": TYPE, "message": MESSAGE}
    bare_json,     // MESSAGE, whose type is in the path
    protobuf,      // the type is in the path, or is a parameter of Content-Type
  };

  // A message that another member has converted from JSON for this node, because that member runs a
  // newer version of the application. `parsed_size` is the memory that the parsed message occupied
  // on that member.
  struct Converted {
    UnknownMessage message;
    std::size_t parsed_size;
  };

  // Reads what an application may send: a protobuf message with its type, in any format. Problems:
  // unsupported_media, invalid_argument, invalid_message.
  static OrProblem<MessageBody> of_caller(const Request& request, Types types,
                                          std::size_t max_parsed);
  // Reads what an operator may send: wrapped JSON, in which "type" is optional, "raw" or "text" may
  // replace "message", and "meta" and "descriptors" may be added. `read_others` reads the members
  // that belong to the route. Problems: invalid_argument, invalid_message.
  static OrProblem<MessageBody> of_operator(std::string_view json, Types types,
                                            const std::function<void(Fields&)>& read_others = {});

  // Creates the message, with its context, for an actor of the kind, which is null if it is
  // unknown. If `type` is empty, it becomes "@type" of the message, or else the only type that the
  // kind handles. Errors: invalid_message; unhandled if the kind has no handler for the type.
  [[nodiscard]] Result<Message> parse_for(const Kind* receiver);

  Format format = Format::wrapped_json;
  std::string type;
  std::string_view content;         // empty if the body has none
  std::optional<std::string> raw;   // instead of `content`, in base64
  std::optional<std::string> text;  // instead of `content`, in protobuf's text format
  ContextRef context;               // the metadata
  Types types;                      // those of the node and of the body's descriptors
  std::string descriptors;          // a serialized descriptor set, or empty
  // The memory that the message of an application may take. That of an operator has no limit and is
  // not validated, because an operator must be able to send any bytes.
  std::optional<std::size_t> max_parsed;
  std::size_t parsed_size = 0;  // what it takes; set by parse_for() if there is a limit
  // What a newer member has made of the body (converter.h). It replaces the type and the content.
  std::optional<Converted> converted;

 private:
  Result<Message> parse_content(const Kind* receiver);
};

// Returns true if it can be the name of a protobuf message. The runtime's own have other names.
bool is_protobuf_name(std::string_view type);
// Returns true if an application may get the message: it has such a name, and a wire form.
bool is_protobuf(const Message& message);

// Returns {"type": TYPE, "message": JSON}. Requires is_protobuf_name(type).
std::string wrapped_json(std::string_view type, std::string_view json);

}  // namespace goakt::server
