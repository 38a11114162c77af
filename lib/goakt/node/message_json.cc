#include "goakt/node/message_json.h"

#include "goakt/actor/messages.h"
#include "goakt/base/text.h"
#include "goakt/message/type.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/message.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>

#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace goakt::node {

namespace {

using ProtobufMessage = google::protobuf::Message;

constexpr const char* kPrefix = "type.googleapis.com/";

// protobuf's message contains the path: "(credit) acount: Cannot find field."
Error json_error(std::string_view type, const google::protobuf::util::Status& status) {
  return Error(ErrorCode::invalid_message,
               "not a valid " + std::string(type) + ": " +
                   std::string(status.message().data(), status.message().size()));
}

class FirstError final : public google::protobuf::io::ErrorCollector {
 public:
  void AddError(int line, google::protobuf::io::ColumnNumber column,
                const std::string& what) override {
    if (!text_.empty()) return;
    text_ =
        "line " + std::to_string(line + 1) + ", column " + std::to_string(column + 1) + ": " + what;
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// Protobuf's parser limits the nesting of objects but not of arrays, for which it takes quadratic
// time: many minutes for a megabyte. It also accepts strings in single quotes.
bool is_nested_too_deeply(std::string_view json) {
  constexpr std::size_t kMaxDepth = 200;  // an array and an object for each of its 100 levels
  std::size_t depth = 0;
  char quote = '\0';
  for (std::size_t i = 0; i < json.size() && depth <= kMaxDepth; ++i) {
    const char c = json[i];
    if (quote != '\0') {
      if (c == '\\') ++i;
      if (c == quote) quote = '\0';
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '[' || c == '{') {
      ++depth;
    } else if ((c == ']' || c == '}') && depth != 0) {
      --depth;
    }
  }
  return depth > kMaxDepth;
}

// Resolves the type by name rather than by C++ class, so that an Any inside may hold any known
// type.
Result<std::string> bytes_of(const MessageTypes& types, std::string_view type,
                             std::string_view json) {
  if (is_nested_too_deeply(json))
    return fail(ErrorCode::invalid_message,
                "not a valid " + std::string(type) + ": it is nested too deeply");
  std::string bytes;
  const auto status = google::protobuf::util::JsonToBinaryString(
      &types.resolver(), kPrefix + std::string(type),
      google::protobuf::StringPiece(json.data(), json.size()), &bytes);
  if (status.ok()) return bytes;
  return unexpected(json_error(type, status));
}

// Returns the type that was probably meant: one whose name ends with `type`, because the package is
// missing, or one with a similar name. Returns "" if there is none.
std::string similar_type(const MessageTypes& types, std::string_view type) {
  const std::string without_package = "." + std::string(type);
  std::vector<std::string> names;
  for (MessageTypeName& known : types.names("")) {
    if (known.name.ends_with(without_package)) return known.name;
    names.push_back(std::move(known.name));
  }
  return nearest(std::string(type), names);
}

Error unknown_type(const MessageTypes& types, std::string_view type) {
  const std::string similar = similar_type(types, type);
  return Error(ErrorCode::invalid_message, "unknown message type \"" + std::string(type) + "\"")
      .with_hint(similar.empty() ? "load the plugin that uses it, or add its descriptor set to "
                                   "plugins.proto-dir; goaktctl type list shows the known types"
                                 : "did you mean " + similar + "?");
}

bool can_contain_struct(const google::protobuf::Descriptor* type,
                        std::set<const google::protobuf::Descriptor*>& visited) {
  if (type == nullptr || !visited.insert(type).second) return false;
  if (type->full_name() == "google.protobuf.Struct" || type->full_name() == "google.protobuf.Any")
    return true;
  for (int i = 0; i < type->field_count(); ++i)
    if (can_contain_struct(type->field(i)->message_type(), visited)) return true;
  return false;
}

// With defaults, protobuf's printer takes quadratic time for the members of a Struct.
bool can_print_defaults(const ProtobufMessage& message) {
  constexpr std::size_t kMaxBytes = 32 << 10;
  std::set<const google::protobuf::Descriptor*> visited;
  return message.ByteSizeLong() <= kMaxBytes ||
         !can_contain_struct(message.GetDescriptor(), visited);
}

// Returns nothing if the message has no JSON form, for example an Any of an unknown type.
std::optional<std::string> print(const MessageTypes& types, const ProtobufMessage& message,
                                 Defaults defaults) {
  google::protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields =
      defaults == Defaults::printed && can_print_defaults(message);
  std::string json;
  const auto status =
      google::protobuf::util::BinaryToJsonString(&types.resolver(), kPrefix + message.GetTypeName(),
                                                 message.SerializeAsString(), &json, options);
  return status.ok() ? std::optional(std::move(json)) : std::nullopt;
}

std::optional<std::string> try_print(const MessageTypes& types, const Message& message,
                                     Defaults defaults) {
  if (const auto* unknown = message.as<UnknownMessage>()) {
    // Parsed first, because the parser rejects invalid bytes that the JSON printer accepts.
    const auto known = types.make(unknown->type_name);
    return known && known->ParseFromString(unknown->bytes) ? print(types, *known, defaults)
                                                           : std::nullopt;
  }
  const MessageType& type = message.type();
  if (type.codec == nullptr || type.codec->as_protobuf == nullptr) return std::nullopt;
  return print(types,
               *static_cast<const ProtobufMessage*>(type.codec->as_protobuf(message.value())),
               defaults);
}

// For names of types, which rarely contain more than identifiers.
std::string json_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < 0x20 ? '?' : c;
  }
  return out + '"';
}

}  // namespace

Result<Message> message_from_json(const MessageTypes& types, std::string_view type,
                                  std::string_view json) {
  const auto known = types.make(type);
  if (!known) return unexpected(unknown_type(types, type));
  GOAKT_TRY(const std::string bytes, bytes_of(types, type, json));
  // Rejects what valid JSON may lack, such as a required field.
  if (!known->ParseFromString(bytes))
    return fail(ErrorCode::invalid_message, "not a valid " + std::string(type));
  return Message::parse(type, bytes);
}

Result<Message> message_from_text(const MessageTypes& types, std::string_view type,
                                  std::string_view text) {
  const auto known = types.make(type);
  if (!known) return unexpected(unknown_type(types, type));
  google::protobuf::TextFormat::Parser parser;
  FirstError error;
  parser.RecordErrorsTo(&error);
  parser.SetRecursionLimit(100);
  if (!parser.ParseFromString(std::string(text), known.get()))
    return fail(ErrorCode::invalid_message,
                "not a valid " + std::string(type) + ": " + error.text());
  return Message::parse(type, known->SerializeAsString());
}

Result<Message> message_from_bytes(std::string_view type, std::string_view bytes) {
  if (type.empty())
    return fail(ErrorCode::invalid_message,
                "serialized bytes need \"type\", the name of their message type");
  return Message::parse(type, bytes);
}

std::string json_from_message(const MessageTypes& types, const Message& message,
                              Defaults defaults) {
  if (!message) return "null";
  if (message.is<Ack>()) return "{}";
  if (const auto json = try_print(types, message, defaults)) return *json;
  const auto* unknown = message.as<UnknownMessage>();
  const auto bytes = unknown ? Result<std::string>(unknown->bytes) : message.serialize();
  const std::string name = json_string(unknown ? unknown->type_name : message.type().name);
  return "{\"@type\":" + name + (bytes ? ",\"@raw\":\"" + base64_encode(*bytes) + "\"}" : "}");
}

}  // namespace goakt::node
