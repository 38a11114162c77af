#include "goakt/server/common/gateway/message_body.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/common/fields.h"

#include <algorithm>
#include <utility>

namespace goakt::server {

namespace {

bool is_quoted(std::string_view text) {
  return text.size() >= 2 && text.starts_with('"') && text.ends_with('"');
}

std::string_view unquoted(std::string_view text) {
  return is_quoted(text) ? text.substr(1, text.size() - 2) : text;
}

// A key or a value of a JSON object, and the character that follows it.
struct Piece {
  std::string_view text;
  char delimiter = '\0';  // at the end of the input
};

// Finds the end of a piece without checking it, and removes it from `json`.
Piece take_piece(std::string_view& json) {
  std::size_t depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (is_in_string) {
      if (c == '\\') ++i;
      is_in_string = c != '"';
    } else if (c == '"') {
      is_in_string = true;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (depth != 0) {
      if (c == '}' || c == ']') --depth;
    } else if (c == ':' || c == ',' || c == '}') {
      const std::string_view text = trimmed(json.substr(0, i));
      json.remove_prefix(i + 1);
      return {text, c};
    }
  }
  return {};
}

// Takes "type" and "message" from a JSON object, in one pass and without parsing their values.
// Returns its other members as JSON text without the braces.
OrProblem<std::string> unwrap(std::string_view json, MessageBody& body) {
  const auto invalid = [] {
    return problem(Problem::invalid_argument,
                   R"(the body must be a JSON object {"type": "TYPE", "message": MESSAGE})");
  };
  json = trimmed(without_byte_order_mark(json));
  if (!json.starts_with('{')) return invalid();
  json = trimmed(json.substr(1));
  std::string others;
  if (json == "}") return others;
  for (char delimiter = ','; delimiter != '}';) {
    const Piece key = take_piece(json);
    const Piece value = take_piece(json);
    delimiter = value.delimiter;
    if (key.delimiter != ':' || (delimiter != ',' && delimiter != '}') || value.text.empty())
      return invalid();
    if (key.text == R"("type")" && body.type.empty() && is_quoted(value.text))
      body.type = unquoted(value.text);
    else if (key.text == R"("message")" && body.content.empty())
      body.content = value.text;
    else
      others.append(others.empty() ? "" : ",").append(key.text).append(":").append(value.text);
  }
  if (!json.empty()) return invalid();
  return others;
}

// Returns "a.B" for "application/x-protobuf; type=a.B".
std::string_view type_parameter(std::string_view content_type) {
  for (auto at = content_type.find(';'); at != std::string_view::npos;
       at = content_type.find(';')) {
    content_type.remove_prefix(at + 1);
    const std::string_view parameter = trimmed(content_type.substr(0, content_type.find(';')));
    if (equal_ignoring_case(parameter.substr(0, 5), "type=")) return unquoted(parameter.substr(5));
  }
  return {};
}

void read_metadata(Fields& fields, MessageBody& body) {
  auto meta = fields.text_map("meta");
  if (!meta || meta->empty()) return;
  std::size_t bytes = 0;
  for (const auto& [key, value] : *meta) bytes += key.size() + value.size();
  if (bytes > MessageBody::kMaxMetadata)
    fields.add_error("meta",
                     "must be at most " + std::to_string(MessageBody::kMaxMetadata) + " bytes");
  else
    body.context = make_context(*std::move(meta));
}

// Moves "@type" from the JSON of the message to `type`, and returns the rest. protobuf's Any has
// the same form.
Result<std::string> take_embedded_type(std::string_view message, std::string& type) {
  GOAKT_TRY(Json json, Json::parse(message));
  const Json* const member = json.find("@type");
  if (member == nullptr || !member->is_string()) return std::string(message);
  const std::string url = member->text();
  type = url.substr(url.rfind('/') + 1);
  json.erase("@type");
  return json.dump();
}

}  // namespace

bool is_protobuf_name(std::string_view type) {
  return !type.empty() && type.size() <= schema::MessageTypes::kMaxName &&
         std::ranges::all_of(type,
                             [](char c) { return is_letter_or_digit(c) || c == '.' || c == '_'; });
}

bool is_protobuf(const Message& message) {
  return is_protobuf_name(message.type_name()) &&
         (message.type().codec != nullptr || message.is<UnknownMessage>());
}

std::string wrapped_json(std::string_view type, std::string_view json) {
  return std::string(R"({"type":")").append(type).append(R"(","message":)").append(json) + "}";
}

OrProblem<MessageBody> MessageBody::of_caller(const Request& request, Types types,
                                              std::size_t max_parsed) {
  const std::string_view content_type = request.header("content-type");
  const std::string_view media = trimmed(content_type.substr(0, content_type.find(';')));
  const auto is = [media](std::string_view name) { return equal_ignoring_case(media, name); };
  MessageBody body;
  body.types = std::move(types);
  body.type = request.param("type");
  body.max_parsed = max_parsed;
  if (is(kProtobufType) || is("application/protobuf")) {
    body.format = Format::protobuf;
    body.content = request.body;
    if (body.type.empty()) body.type = type_parameter(content_type);
    if (body.type.empty())
      return problem(
          Problem::invalid_message,
          "the message has no type: use Content-Type: application/x-protobuf; type=TYPE");
  } else if (!is(kJsonType) && !media.empty() && !is("application/x-www-form-urlencoded")) {
    // The last one is what curl -d and Python's urllib call any body.
    return problem(Problem::unsupported_media,
                   "the body must be application/json or application/x-protobuf");
  } else if (!body.type.empty()) {
    body.format = Format::bare_json;
    body.content = request.body;
  } else if (const auto others = unwrap(request.body, body); !others) {
    return problem(others.error());
  } else if (!others->empty() || body.type.empty()) {
    return problem(Problem::invalid_argument,
                   R"(the body must have a "type", and may have only a "message" beside it)");
  }
  if (!is_protobuf_name(body.type))
    return problem(Problem::invalid_message, "the type is not the name of a protobuf message");
  return body;
}

OrProblem<MessageBody> MessageBody::of_operator(std::string_view json, Types types,
                                                const std::function<void(Fields&)>& read_others) {
  MessageBody body;
  body.types = std::move(types);
  const auto others = unwrap(json, body);
  const auto object =
      others ? Json::parse("{" + *others + "}", Json::Duplicates::refuse) : Result<Json>();
  if (!others || !object) {
    // Only the whole text has the position of the mistake.
    const auto whole = Json::parse(json, Json::Duplicates::refuse);
    if (!whole) return problem(whole.error());
    return problem(ProblemDetails::invalid({{"", "must be a JSON object"}}));
  }
  // As for all members of an operator's request, null stands for an absent one.
  if (body.content == "null") body.content = {};
  Fields fields(*object);
  if (auto type = fields.text("type")) {
    if (!body.type.empty()) fields.add_error("type", "occurs twice");
    body.type = *std::move(type);
  }
  body.raw = fields.text("raw");
  body.text = fields.text("text");
  if (!body.content.empty() && body.raw) fields.add_error("raw", "cannot be combined with message");
  if (body.text && (!body.content.empty() || body.raw))
    fields.add_error("text", "cannot be combined with message or raw");
  const auto descriptors = fields.text("descriptors");
  read_metadata(fields, body);
  if (read_others) read_others(fields);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  if (!descriptors) return body;
  auto bytes = base64_decode(*descriptors);
  if (!bytes) return problem(Problem::invalid_message, "descriptors is not valid base64");
  auto extended = schema::MessageTypes::with(body.types, *bytes);
  if (!extended) return problem(extended.error());
  body.types = *std::move(extended);
  body.descriptors = *std::move(bytes);
  return body;
}

Result<Message> MessageBody::parse_for(const Kind* receiver) {
  const bool was_typed = !type.empty();
  Result<Message> message = parse_content(receiver);
  // A newer member may get the body next, and must get it as it was sent.
  if (!message && !was_typed) type.clear();
  if (message && !max_parsed) GOAKT_CHECK(schema::check_depth(*message, types.get()));
  if (!message || !context) return message;
  return std::move(*message).with_context(context);
}

Result<Message> MessageBody::parse_content(const Kind* receiver) {
  if (converted) {
    type = converted->message.type_name;
    parsed_size = converted->parsed_size;
    if (auto known = Message::parse(type, converted->message.bytes)) return known;
    return Message::make<UnknownMessage>(converted->message);
  }
  std::string_view json = content.empty() ? "{}" : content;
  if (max_parsed) {
    const bool is_binary = format == Format::protobuf;
    const auto encoding = is_binary ? schema::Encoding::binary : schema::Encoding::json;
    GOAKT_TRY(schema::Validated valid,
              schema::validated_message(*types, type, is_binary ? content : json, encoding,
                                        *max_parsed, receiver));
    parsed_size = valid.size;
    return std::move(valid.message);
  }
  std::string untyped;
  if (type.empty() && json.find(R"("@type")") != std::string_view::npos) {
    GOAKT_TRY(untyped, take_embedded_type(json, type));
    json = untyped;
  }
  if (type.empty()) {
    if (receiver == nullptr || receiver->accepts.size() != 1)
      return unexpected(
          Error(ErrorCode::invalid_message, "the message has no type")
              .with_hint("set \"type\"; goaktctl kinds shows the types that a kind handles"));
    type = receiver->accepts.front()->name;
  }
  if (text) return schema::message_from_text(*types, type, *text, receiver);
  if (!raw) return schema::message_from_json(*types, type, json, receiver);
  const auto bytes = base64_decode(*raw);
  if (!bytes) return fail(ErrorCode::invalid_message, "raw is not valid base64");
  return schema::message_from_bytes(type, *bytes, receiver);
}

}  // namespace goakt::server
