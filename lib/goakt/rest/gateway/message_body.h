#pragma once

#include "goakt/message/context.h"
#include "goakt/node/node.h"
#include "goakt/rest/fields.h"
#include "goakt/rest/router.h"

#include <memory>
#include <optional>
#include <string>

namespace goakt::rest {

// The members of a request's body that describe a message: "type", "message", "raw" or "text",
// "meta" and "descriptors".
struct MessageBody {
  static constexpr std::size_t kMaxMetadata = 8 * 1024;  // bytes of all keys and values

  std::string type;
  std::optional<std::string> json;
  std::optional<std::string> raw;          // base64
  std::optional<std::string> text;         // in protobuf's text format
  ContextRef context;                      // the metadata
  std::optional<std::string> descriptors;  // a FileDescriptorSet in base64

  static MessageBody read(Fields& fields);

  using Types = std::shared_ptr<const schema::MessageTypes>;

  // The message types of the node and those of `descriptors`. Error: invalid_message.
  [[nodiscard]] Result<Types> types(const node::Node& node) const;
};

// Returns the kind of an actor, or null if it is unknown. Waits for the node of a remote actor.
const Kind* kind_of_actor(const Pid& actor, const node::Node& node);

// Creates the message for an actor. If the body has no type, "@type" in the message is used, or
// else the only type that the actor's kind handles. Errors: invalid_message; unhandled if the kind
// has no handler for the type.
[[nodiscard]] Result<Message> to_message(MessageBody body, const Pid& to, const node::Node& node);
// Creates the message for an actor of the kind; null if the kind is unknown.
[[nodiscard]] Result<Message> to_message(MessageBody body, const Kind* kind,
                                         const schema::MessageTypes& types);

}  // namespace goakt::rest
