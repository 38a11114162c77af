#include "goakt/plugin/schema/message_json.h"

#include "goakt/actor/message/as_protobuf.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/messages.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/internal/json_mapping.h"
#include "goakt/plugin/schema/internal/validation.h"
#include "goakt/remote/wire/protobuf_compat.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace goakt::schema {

namespace {

class FirstError final : public protobuf_compat::TextErrorCollector {
 public:
  void RecordError(int line, int column, std::string_view what) override {
    if (!text_.empty()) return;
    constexpr std::size_t kMaxError = 250;  // The error quotes a token of any length.
    text_ = "line " + std::to_string(line + 1) + ", column " + std::to_string(column + 1) + ": " +
            std::string(what.substr(0, kMaxError));
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// Looks up the extension and Any type names that protobuf's text format puts in brackets, and
// treats overlong names as unknown. Protobuf's own lookup takes time quadratic in a name's length.
class ShortNameFinder final : public google::protobuf::TextFormat::Finder {
 public:
  const google::protobuf::FieldDescriptor* FindExtension(google::protobuf::Message* message,
                                                         const std::string& name) const override {
    return name.size() <= MessageTypes::kMaxName ? Finder::FindExtension(message, name) : nullptr;
  }

  const google::protobuf::Descriptor* FindAnyType(const google::protobuf::Message& message,
                                                  const std::string& prefix,
                                                  const std::string& name) const override {
    return name.size() <= MessageTypes::kMaxName ? Finder::FindAnyType(message, prefix, name)
                                                 : nullptr;
  }
};

// Returns the largest number of fields among a type and the types that it can contain.
int widest_type(const google::protobuf::Descriptor& root) {
  int widest = 0;
  std::set seen{&root};
  for (std::vector pending{&root}; !pending.empty();) {
    const google::protobuf::Descriptor& type = *pending.back();
    pending.pop_back();
    widest = std::max(widest, type.field_count());
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    if (type.extension_range_count() > 0) type.file()->pool()->FindAllExtensions(&type, &fields);
    for (int i = 0; i < type.field_count(); ++i) fields.push_back(type.field(i));
    for (const auto* field : fields)
      if (const auto* inner = field->message_type(); inner != nullptr && seen.insert(inner).second)
        pending.push_back(inner);
  }
  return widest;
}

// Protobuf's text parser does not limit the depth of an Any, so it would overflow the stack. It
// also creates an object with all fields for each message, and a request can define the types.
Status check_text_limits(const google::protobuf::Descriptor& type, std::string_view text) {
  using google::protobuf::io::Tokenizer;
  constexpr int kMaxMessages = 10'000;
  constexpr int kMaxFields = 250'000;
  const int max_messages = std::min(kMaxMessages, kMaxFields / std::max(1, widest_type(type)));
  google::protobuf::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstError ignored;  // The parser reports the same errors.
  Tokenizer tokens(&input, &ignored);
  tokens.set_comment_style(Tokenizer::SH_COMMENT_STYLE);
  for (int depth = 0, messages = 0; tokens.Next();) {
    const std::string& token = tokens.current().text;
    if ((token == "}" || token == ">") && depth > 0) --depth;
    if ((token == "{" || token == "<") && (++depth > kMaxMessageDepth || ++messages > max_messages))
      return fail(ErrorCode::invalid_message, "not a valid " + std::string(type.full_name()) +
                                                  ": the text format is limited to " +
                                                  std::to_string(max_messages) + " messages in " +
                                                  std::to_string(kMaxMessageDepth) + " levels");
  }
  return {};
}

// Listing all types is slow for a batch with thousands of lines, so it is the last resort.
std::vector<std::string> sendable_types(const MessageTypes& types, const Kind* receiver) {
  std::vector<std::string> names;
  if (receiver != nullptr)
    for (const MessageType* type : receiver->accepts) names.emplace_back(type->name);
  if (names.empty())
    for (MessageTypeName& known : types.names("")) names.push_back(std::move(known.name));
  return names;
}

// Returns the type that was probably meant: one whose name ends with `type`, because the package is
// missing, or one with a similar name. Returns "" if there is none.
std::string similar_type(const std::vector<std::string>& names, std::string_view type) {
  const std::string without_package = "." + std::string(type);
  for (const std::string& name : names)
    if (name.ends_with(without_package)) return name;
  return nearest(std::string(type), names);
}

Error unknown_type(const MessageTypes& types, std::string_view type, const Kind* receiver) {
  const std::string similar = similar_type(sendable_types(types, receiver), type);
  return Error(ErrorCode::invalid_message, "unknown message type \"" + std::string(type) + "\"")
      .with_hint(similar.empty() ? "load the plugin that uses it, or add its descriptor set to "
                                   "plugins.proto-dir; goaktctl types shows the known types"
                                 : "did you mean " + similar + "?");
}

Status check_type_name(std::string_view type) {
  if (type.size() <= MessageTypes::kMaxName) return {};
  return fail(ErrorCode::invalid_message, "the name of the message type is longer than " +
                                              std::to_string(MessageTypes::kMaxName) + " bytes");
}

// Returns the type of a message that may be parsed for the receiver.
Result<const google::protobuf::Descriptor*> type_to_parse(const MessageTypes& types,
                                                          std::string_view type,
                                                          const Kind* receiver) {
  GOAKT_CHECK(check_type_name(type));
  const auto* const known = types.find(type);
  if (known == nullptr) return unexpected(unknown_type(types, type, receiver));
  GOAKT_CHECK(check_handled(type, receiver));
  return known;
}

// Returns nothing if the message has no JSON form, for example an Any of an unknown type.
std::optional<std::string> try_print(const MessageTypes& types, const Message& message,
                                     Defaults defaults, UnknownParts& parts) {
  if (const auto* unknown = message.as<UnknownMessage>()) {
    const auto* const known = types.find(unknown->type_name);
    if (known == nullptr) return std::nullopt;
    return wire_to_json(types, *known, unknown->bytes, defaults, &parts);
  }
  const auto* const value = goakt::internal::as_protobuf(*message.get());
  if (value == nullptr) return std::nullopt;
  return wire_to_json(types, *value->GetDescriptor(), value->SerializePartialAsString(), defaults,
                      &parts);
}

const MessageTypes& compiled_in_types() {
  static const MessageTypes types;
  return types;
}

}  // namespace

Status check_handled(std::string_view type, const Kind* receiver) {
  if (receiver == nullptr || receiver->accepts.empty()) return {};
  // This is the type that Message::parse gives the message.
  const MessageType* sent = TypeRegistry::instance().find(type);
  if (sent == nullptr || sent->codec == nullptr) sent = &message_type<UnknownMessage>();
  if (std::ranges::find(receiver->accepts, sent) != receiver->accepts.end()) return {};
  return unexpected(
      Error(ErrorCode::unhandled)
          .with_hint("the kind " + receiver->name + " has no handler for " + std::string(type)));
}

Result<Message> message_from_json(const MessageTypes& types, std::string_view type,
                                  std::string_view json, const Kind* receiver) {
  GOAKT_TRY(const auto* const known, type_to_parse(types, type, receiver));
  GOAKT_TRY(const std::string bytes, json_to_wire(types, *known, json, JsonSource::caller));
  return Message::parse(type, bytes);
}

Result<Message> message_from_text(const MessageTypes& types, std::string_view type,
                                  std::string_view text, const Kind* receiver) {
  GOAKT_TRY(const auto* const descriptor, type_to_parse(types, type, receiver));
  GOAKT_CHECK(check_text_limits(*descriptor, text));
  const auto known = types.make(*descriptor);
  google::protobuf::TextFormat::Parser parser;
  FirstError error;
  parser.RecordErrorsTo(&error);
  const ShortNameFinder finder;
  parser.SetFinder(&finder);
  if (!parser.ParseFromString(std::string(text), known.get()))
    return fail(ErrorCode::invalid_message,
                "not a valid " + std::string(type) + ": " + error.text());
  return Message::parse(type, known->SerializeAsString());
}

Result<Message> message_from_bytes(std::string_view type, std::string_view bytes,
                                   const Kind* receiver) {
  if (type.empty())
    return fail(ErrorCode::invalid_message,
                "serialized bytes need \"type\", the name of their message type");
  GOAKT_CHECK(check_type_name(type));
  GOAKT_CHECK(check_handled(type, receiver));
  return Message::parse(type, bytes);
}

Status check_depth(const Message& message, const MessageTypes* types) {
  if (types == nullptr) types = &compiled_in_types();
  const auto* const type = types->find(message.type_name());
  if (type == nullptr) return {};
  GOAKT_TRY(const std::string bytes, message.serialize());
  return check_wire_depth(*types, *type, bytes);
}

Result<Validated> validated_message(const MessageTypes& types, std::string_view type,
                                    std::string_view content, Encoding encoding,
                                    std::size_t max_size, const Kind* receiver) {
  GOAKT_TRY(const auto* const known, type_to_parse(types, type, receiver));
  std::string converted;
  if (encoding == Encoding::json) {
    GOAKT_TRY(converted, json_to_wire(types, *known, content, JsonSource::caller));
    content = converted;
  }
  GOAKT_TRY(const std::size_t size, validate_wire(types, *known, content, max_size));
  GOAKT_TRY(Message message, Message::parse(type, content));
  return Validated{std::move(message), size};
}

std::string json_from_message(const MessageTypes& types, const Message& message,
                              Defaults defaults) {
  return print_message(types, message, defaults).json;
}

Printed print_message(const MessageTypes& types, const Message& message, Defaults defaults) {
  if (!message) return {"null"};
  if (message.is<Ack>()) return {"{}"};
  UnknownParts parts;
  if (auto json = try_print(types, message, defaults, parts)) return {*std::move(json), parts};
  const bool has_bytes = message.is<UnknownMessage>() || message.type().codec != nullptr;
  return {raw_json(message), {.has_names = has_bytes}};
}

Result<std::string> print_json_request(const google::protobuf::Message& request) {
  auto json = wire_to_json(compiled_in_types(), *request.GetDescriptor(),
                           request.SerializePartialAsString(), Defaults::omitted);
  if (json) return *std::move(json);
  return fail(ErrorCode::invalid_argument,
              "the " + std::string(request.GetTypeName()) + " of the request has no JSON form");
}

Status parse_json_response(std::string_view json, google::protobuf::Message& reply) {
  const auto invalid = [](const std::string& what) {
    return fail(ErrorCode::invalid_response, "the response is " + what);
  };
  if (json.empty()) return invalid("empty");
  const auto bytes =
      json_to_wire(compiled_in_types(), *reply.GetDescriptor(), json, JsonSource::service);
  if (!bytes) return invalid(bytes.error().message());
  if (const Status fits = check_wire_depth(compiled_in_types(), *reply.GetDescriptor(), *bytes);
      !fits)
    return invalid(fits.error().message());
  if (!reply.ParseFromString(*bytes))
    return invalid("not a valid " + std::string(reply.GetTypeName()));
  return {};
}

Status parse_json_event(std::string_view json, google::protobuf::Message& event) {
  GOAKT_TRY(const std::string bytes,
            json_to_wire(compiled_in_types(), *event.GetDescriptor(), json, JsonSource::service));
  if (event.ParseFromString(bytes)) return {};
  return fail(ErrorCode::invalid_message, "not a valid " + std::string(event.GetTypeName()));
}

std::string raw_json(const Message& message) {
  const auto* unknown = message.as<UnknownMessage>();
  const auto bytes = unknown ? Result<std::string>(unknown->bytes) : message.serialize();
  const std::string name = Json(unknown ? unknown->type_name : message.type().name).dump();
  return "{\"@type\":" + name + (bytes ? ",\"@raw\":\"" + base64_encode(*bytes) + "\"}" : "}");
}

}  // namespace goakt::schema
