#include "goakt/api/body.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/rest/router.h"
#include "goakt/schema/message_json.h"

#include <algorithm>
#include <string>
#include <utility>

namespace goakt::api {

using rest::problem;

namespace {

constexpr std::string_view kProtobufType = "application/x-protobuf";

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  return text.substr(0, text.find_last_not_of(kSpace) + 1);
}

bool is_quoted(std::string_view text) {
  return text.size() >= 2 && text.starts_with('"') && text.ends_with('"');
}

std::string_view unquoted(std::string_view text) {
  return is_quoted(text) ? text.substr(1, text.size() - 2) : text;
}

// The runtime's own messages have other names, so callers cannot send them.
bool is_protobuf_name(std::string_view type) {
  return !type.empty() && type.size() <= schema::MessageTypes::kMaxName &&
         std::ranges::all_of(type,
                             [](char c) { return is_letter_or_digit(c) || c == '.' || c == '_'; });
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

struct TypedText {
  std::string_view type;
  std::string_view message;
};

// The message stays text, because it is parsed only if the receiver handles its type.
OrProblem<TypedText> unwrap(std::string_view json) {
  const auto invalid = [] {
    return problem(Problem::invalid_argument,
                   R"(the body must be a JSON object {"type": "TYPE", "message": MESSAGE})");
  };
  json = trimmed(json);
  if (!json.starts_with('{')) return invalid();
  json.remove_prefix(1);
  TypedText found;
  for (char delimiter = ','; delimiter != '}';) {
    const Piece key = take_piece(json);
    const Piece value = take_piece(json);
    delimiter = value.delimiter;
    if (key.delimiter != ':' || (delimiter != ',' && delimiter != '}') || value.text.empty())
      return invalid();
    if (key.text == R"("type")" && found.type.empty() && is_quoted(value.text))
      found.type = unquoted(value.text);
    else if (key.text == R"("message")" && found.message.empty())
      found.message = value.text;
    else
      return invalid();
  }
  if (!json.empty() || found.type.empty()) return invalid();
  return found;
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

}  // namespace

OrProblem<Body> read_body(const httpd::Request& request, std::string_view type,
                          const Kind* receiver, const schema::MessageTypes& types) {
  if (request.count("content-encoding") != 0)
    return problem(Problem::unsupported_media, "compressed bodies are not supported");
  const std::string_view content_type = request.header("content-type");
  const std::string_view media = trimmed(content_type.substr(0, content_type.find(';')));
  const auto is = [media](std::string_view name) { return equal_ignoring_case(media, name); };
  Format format = type.empty() ? Format::wrapped_json : Format::bare_json;
  TypedText body{type, request.body};
  if (is(kProtobufType) || is("application/protobuf")) {
    format = Format::protobuf;
    if (type.empty()) body.type = type_parameter(content_type);
    if (body.type.empty())
      return problem(
          Problem::invalid_message,
          "the message has no type: use Content-Type: application/x-protobuf; type=TYPE");
  } else if (!is(rest::kJsonType) && !media.empty() && !is("application/x-www-form-urlencoded")) {
    // The last one is what curl -d and Python's urllib call any body.
    return problem(Problem::unsupported_media,
                   "the body must be application/json or application/x-protobuf");
  } else if (type.empty()) {
    auto unwrapped = unwrap(request.body);
    if (!unwrapped) return problem(std::move(unwrapped).error());
    body = *unwrapped;
  }
  if (!is_protobuf_name(body.type))
    return problem(Problem::invalid_message, "the type is not the name of a protobuf message");
  const std::string_view json = body.message.empty() ? "{}" : body.message;
  auto message = format == Format::protobuf
                     ? schema::message_from_bytes(body.type, body.message, receiver)
                     : schema::message_from_json(types, body.type, json, receiver);
  if (!message) return problem(message.error());
  return Body{format, *std::move(message)};
}

OrProblem<httpd::Response> write_reply(const Message& reply, Format format,
                                       const schema::MessageTypes& types) {
  const std::string_view type = reply.type_name();
  const auto unsendable = [type] {
    return problem(Problem::actor_error, "the message was handled, but its reply " +
                                             std::string(type) + " is no valid protobuf message");
  };
  if (!is_protobuf_name(type) || (reply.type().codec == nullptr && !reply.is<UnknownMessage>()))
    return unsendable();
  if (format == Format::protobuf) {
    auto bytes = reply.serialize();
    if (!bytes) return unsendable();
    return response_with(std::string(kProtobufType).append("; type=").append(type),
                         *std::move(bytes));
  }
  std::string json = schema::json_from_message(types, reply, schema::Defaults::printed);
  if (format == Format::wrapped_json)
    json = std::string(R"({"type":")").append(type).append(R"(","message":)").append(json) + "}";
  json += '\n';
  return response_with(rest::kJsonType, std::move(json));
}

}  // namespace goakt::api
