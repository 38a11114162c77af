#include "requests/message_flags.h"

#include "goakt/base/text.h"
#include "output/text.h"
#include "requests/read_argument.h"

namespace goaktctl {

std::vector<Flag> MessageFlags::flags() {
  const std::vector<Flag> forms = {
      {"--json", &json, "message as JSON, @FILE, or - for stdin", false, "@file"},
      {"--text", &text, "message in protobuf text format; requires --type"},
      {"--string", &string_value, "send a google.protobuf.StringValue"},
      {"--int", &int_value, "send a google.protobuf.Int64Value"},
      {"--bytes", &bytes_file, "send the content of @FILE as a google.protobuf.BytesValue", false,
       "@file"},
      {"--hex", &hex, "serialized message in hexadecimal; requires --type"},
      {"--raw", &raw_file, "serialized message from @FILE; requires --type", false, "@file"}};
  std::vector<Flag> all = {{"--type", &type, "full name of the message type", false, "@type"}};
  std::vector<std::string_view> earlier_forms;
  for (const Flag& form : forms) {
    all.push_back(form.excluding(earlier_forms));
    earlier_forms.push_back(form.names);
  }
  all.push_back({"--proto", &proto_file,
                 "FileDescriptorSet with message types that the node does not know", false,
                 "@file"});
  all.push_back({"--meta", &meta, "metadata KEY=VALUE sent with the message; repeatable"});
  return all;
}

std::optional<Json> MessageFlags::document(std::string& error) const {
  auto body = message(error);
  if (!body) return body;
  if (!proto_file.empty()) {
    const auto bytes = read_argument("@" + proto_file.substr(proto_file.starts_with('@') ? 1 : 0));
    if (!bytes) {
      error = "cannot read " + proto_file;
      return std::nullopt;
    }
    (*body)["descriptors"] = goakt::base64_encode(*bytes);
  }
  for (const std::string& pair : meta) {
    const auto equals = pair.find('=');
    if (equals == std::string::npos || equals == 0) {
      error = "--meta: " + in_quotes(pair) + " must have the form KEY=VALUE";
      return std::nullopt;
    }
    (*body)["meta"][pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  return body;
}

std::optional<Json> MessageFlags::message(std::string& error) const {
  Json document = Json::object();
  if (!type.empty()) document["type"] = type;
  const auto with = [&](const char* usual, Json message) {
    if (type.empty()) document["type"] = usual;
    document["message"] = std::move(message);
    return document;
  };
  if (!string_value.empty()) return with("google.protobuf.StringValue", string_value);
  if (!int_value.empty()) return with("google.protobuf.Int64Value", int_value);
  if (!bytes_file.empty()) {
    const auto bytes = read_argument(bytes_file);
    if (bytes) return with("google.protobuf.BytesValue", goakt::base64_encode(*bytes));
    error = "cannot read " + bytes_file;
    return std::nullopt;
  }
  if (!hex.empty() || !raw_file.empty()) {
    const auto bytes = hex.empty() ? read_argument(raw_file) : goakt::hex_decode(hex);
    if (type.empty()) error = "--hex and --raw require --type";
    if (!bytes)
      error = hex.empty() ? "cannot read " + raw_file : "--hex is not a hexadecimal string";
    if (!error.empty()) return std::nullopt;
    document["raw"] = goakt::base64_encode(*bytes);
    return document;
  }
  if (!text.empty()) {
    if (type.empty()) {
      error = "--text requires --type";
      return std::nullopt;
    }
    document["text"] = text;
    return document;
  }
  if (json.empty()) {
    if (!type.empty()) {
      document["message"] = Json::object();  // a message without fields
      return document;
    }
    error = "no message given; use --string, --int, or --type with --json";
    return std::nullopt;
  }
  auto message = json_argument(json, error);
  if (!message) {
    error = "--json: " + error;
    return std::nullopt;
  }
  document["message"] = std::move(*message);
  return document;
}

}  // namespace goaktctl
