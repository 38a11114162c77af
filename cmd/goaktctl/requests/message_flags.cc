#include "requests/message_flags.h"

#include "goakt/base/text.h"
#include "output/text.h"
#include "requests/read_argument.h"

#include <set>

namespace goaktctl {

namespace {

// Binary data can only come from a file, so the @ is optional.
std::optional<std::string> binary_argument(const std::string& file, std::string& error) {
  auto bytes = read_input(file.starts_with('@') ? file.substr(1) : file);
  if (bytes) return *std::move(bytes);
  error = bytes.error().message();
  return std::nullopt;
}

}  // namespace

std::optional<std::string> add_pairs(Json& body, const char* member,
                                     const std::vector<std::string>& pairs) {
  std::set<std::string> keys;
  for (const std::string& pair : pairs) {
    const auto sign = pair.find('=');
    if (sign == std::string::npos || sign == 0)
      return in_quotes(pair) + " must have the form KEY=VALUE";
    const std::string key = pair.substr(0, sign);
    if (!keys.insert(key).second) return in_quotes(key) + " is given twice";
    body[member][key] = pair.substr(sign + 1);
  }
  return std::nullopt;
}

std::vector<Flag> MessageFlags::flags() {
  const std::vector<Flag> forms = {
      {"--json", &json, "message as JSON, @FILE, or - for stdin", false, "@file"},
      {"--text", &text, "message in protobuf text format; requires --type"},
      {"--string", &string_value, "send a google.protobuf.StringValue"},
      {"--int", &int_value, "send a google.protobuf.Int64Value"},
      {"--bytes", &bytes_file, "send the content of FILE as a google.protobuf.BytesValue", false,
       "@file"},
      {"--hex", &hex, "serialized message in hexadecimal; requires --type"},
      {"--raw", &raw_file, "serialized message from FILE; requires --type", false, "@file"}};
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
    const auto bytes = binary_argument(proto_file, error);
    if (!bytes) return std::nullopt;
    (*body)["descriptors"] = goakt::base64_encode(*bytes);
  }
  if (const auto invalid = add_pairs(*body, "meta", meta)) {
    error = "--meta: " + *invalid;
    return std::nullopt;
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
    const auto bytes = binary_argument(bytes_file, error);
    if (bytes) return with("google.protobuf.BytesValue", goakt::base64_encode(*bytes));
    return std::nullopt;
  }
  if (!hex.empty() || !raw_file.empty()) {
    const auto bytes = hex.empty() ? binary_argument(raw_file, error) : goakt::hex_decode(hex);
    if (type.empty()) error = "--hex and --raw require --type";
    if (!bytes && raw_file.empty()) error = "--hex is not a hexadecimal string";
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
