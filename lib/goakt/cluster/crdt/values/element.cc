#include "goakt/cluster/crdt/values/element.h"

#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/remote/wire/payload.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <variant>

namespace goakt::crdt {

namespace {

// Returns the value of one of Go's built-in types, or nullopt for any other type or invalid bytes.
std::optional<wire::Value> primitive_of(const wire::NamedPayload& named) {
  constexpr std::string_view kBuiltIn[] = {"string", "bool",   "int",     "int8",   "int16",
                                           "int32",  "int64",  "uint",    "uint8",  "uint16",
                                           "uint32", "uint64", "float32", "float64"};
  if (std::ranges::find(kBuiltIn, named.type_name) == std::end(kBuiltIn)) return std::nullopt;
  auto value = wire::parse_value(wire::Format::cbor, named.body);
  if (!value) return std::nullopt;
  return *std::move(value);
}

// Returns false if the value is neither a string, a boolean nor a number.
bool write_primitive(wire::ValueWriter& out, const wire::Value& value, std::string_view type_name) {
  if (const auto* real = value.as<double>(); real != nullptr && type_name == "float32") {
    out.real(static_cast<float>(*real));
    return true;
  }
  return std::visit(
      [&]<class T>(const T& one) {
        constexpr bool kIsPrimitive = !wire::builtin_name<T>().empty();
        if constexpr (kIsPrimitive) wire::write_value(out, one);
        return kIsPrimitive;
      },
      value.is);
}

}  // namespace

Element::Element(std::string_view type_name, std::string_view body)
    : frame_(2 * sizeof(std::uint32_t) + type_name.size() + body.size(), '\0') {
  char* to = store_big_endian(frame_.data(), static_cast<std::uint32_t>(frame_.size()));
  to = store_big_endian(to, static_cast<std::uint32_t>(type_name.size()));
  to = store_bytes(to, type_name.data(), type_name.size());
  store_bytes(to, body.data(), body.size());
}

Result<Element> Element::parse(std::string_view frame) {
  const auto named = wire::read_named(frame);
  if (!named)
    return fail(ErrorCode::invalid_message, "invalid replicated value: an element is truncated");
  std::string body;
  wire::ValueWriter out(wire::Format::cbor, body);
  const auto primitive = primitive_of(*named);
  const bool is_rewritten = primitive && write_primitive(out, *primitive, named->type_name);
  return Element(named->type_name, is_rewritten ? body : named->body);
}

Element Element::of_message(const google::protobuf::Message& message) {
  return Element(message.GetDescriptor()->full_name(),
                 goakt::internal::deterministic_bytes(message));
}

bool Element::read_message(google::protobuf::Message& message) const {
  const auto named = wire::read_named(frame_);
  return named && named->type_name == message.GetDescriptor()->full_name() &&
         message.ParseFromArray(named->body.data(), static_cast<int>(named->body.size()));
}

std::optional<wire::Value> Element::read_primitive(std::string_view type_name) const {
  const auto named = wire::read_named(frame_);
  return named && named->type_name == type_name ? primitive_of(*named) : std::nullopt;
}

Json Element::to_json(const PrintMessage& print) const {
  const auto named = wire::read_named(frame_);
  if (!named) return {};
  if (const auto primitive = primitive_of(*named)) {
    if (const auto* const string = primitive->as<std::string>()) return *string;
    std::string text;
    wire::ValueWriter out(wire::Format::json, text);
    write_primitive(out, *primitive, named->type_name);
    if (auto json = Json::parse(text)) return *std::move(json);
  } else if (auto json = print ? print(named->type_name, named->body) : std::nullopt) {
    return {{"type", named->type_name}, {"value", *std::move(json)}};
  }
  return {{"type", named->type_name}, {"bytes", base64_encode(named->body)}};
}

}  // namespace goakt::crdt
