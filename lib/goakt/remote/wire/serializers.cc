#include "goakt/remote/wire/serializers.h"

#include "goakt/actor/message/as_protobuf.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/remote/wire/internal/protobuf_message.h"
#include "goakt/remote/wire/stream_messages.h"

#include <algorithm>
#include <utility>

namespace goakt::wire {

namespace {

tl::unexpected<Error> not_serializable(std::string text) {
  return fail(ErrorCode::invalid_message, std::move(text));
}

Error no_serializer(const Message& message) {
  return errors::invalid_message(
      Error(ErrorCode::invalid_message,
            "no serializer found for message type " + std::string(message.type_name())));
}

// Serializers of applications may throw.
template <class Convert>
auto call_serializer(const PayloadType& type, const Convert& convert) {
  return guarded(convert, [&](const Thrown& thrown) {
    return Error(ErrorCode::invalid_message,
                 "the serializer of " + type.name + " has thrown: " + thrown.what);
  });
}

}  // namespace

const PayloadType* Serializers::find(const MessageType& type) const {
  if (const auto found = by_type_.find(&type); found != by_type_.end()) return found->second;
  for (const PayloadType& built_in : stream_payload_types())
    if (built_in.type == &type) return &built_in;
  return nullptr;
}

const PayloadType* Serializers::find(std::string_view name) const {
  if (const auto found = by_name_.find(name); found != by_name_.end()) return &found->second;
  for (const PayloadType& built_in : stream_payload_types())
    if (built_in.name == name) return &built_in;
  if (by_name_.empty()) return nullptr;
  const auto found = by_name_.find(names::normalize_type(name));
  return found == by_name_.end() ? nullptr : &found->second;
}

Status Serializers::add(PayloadType type) {
  type.name = names::normalize_type(type.name);
  if (type.name.empty())
    return fail(ErrorCode::invalid_argument,
                "a type requires a name that is the same on all nodes, e.g. \"main.order\"");
  if (type.type->codec != nullptr)
    return fail(ErrorCode::invalid_argument, type.type->name + " is a protobuf message");
  if (by_type_.contains(type.type))
    return fail(ErrorCode::invalid_argument, type.type->name + " is registered already");
  const MessageType* const message_type = type.type;
  std::string name = type.name;
  const auto [at, is_new] = by_name_.emplace(std::move(name), std::move(type));
  if (!is_new)
    return fail(ErrorCode::invalid_argument,
                "another type is registered under the name " + at->first);
  by_type_.emplace(message_type, &at->second);
  return {};
}

Result<OutgoingPayload> Serializers::encode(const Message& message) const {
  if (!message) return not_serializable("remote: message must implement proto.Message");
  if (const auto* protobuf = goakt::internal::as_protobuf(*message.get())) {
    const MessageType& type = message.type();
    return type.is_marked ? OutgoingPayload::of(*protobuf)
                          : OutgoingPayload::of(*protobuf, type.name);
  }
  if (const auto* unknown = message.as<UnknownMessage>())
    return OutgoingPayload::named_view(unknown->type_name, unknown->bytes);
  const PayloadType* const found = find(message.type());
  if (found == nullptr) return unexpected(no_serializer(message));
  const PayloadType& type = *found;
  GOAKT_TRY(std::string body, call_serializer(type, [&] { return type.encode(message); }));
  return OutgoingPayload::named(type.name, std::move(body));
}

std::string Serializers::payload_name(std::string_view type_name) const {
  for (const auto& [name, registered] : by_name_)
    if (registered.type->name == type_name) return name;
  return std::string(type_name);
}

std::string Serializers::type_name(std::string_view payload_name) const {
  // As in decode(), a protobuf message has precedence.
  const MessageType* const known = TypeRegistry::instance().find(payload_name);
  const bool is_protobuf = known != nullptr && known->codec != nullptr;
  const auto found = by_name_.find(names::normalize_type(payload_name));
  return is_protobuf || found == by_name_.end() ? std::string(payload_name)
                                                : found->second.type->name;
}

std::optional<Message> Serializers::decode_protobuf(std::string_view payload) {
  const auto named = read_named(payload);
  if (!named) return std::nullopt;
  return internal::protobuf_message(named->type_name, named->body);
}

Result<Incoming> Serializers::decode(std::string_view payload, UnknownTypes unknown) const {
  if (auto message = decode_protobuf(payload)) return Incoming(*std::move(message));
  return decode_other(payload, unknown);
}

Result<Incoming> Serializers::decode_other(std::string_view payload, UnknownTypes unknown) const {
  if (auto sentinel = parse_sentinel(payload)) return Incoming(*std::move(sentinel));

  const auto named = read_named(payload);
  if (const PayloadType* const found = named ? find(named->type_name) : nullptr) {
    const PayloadType& type = *found;
    GOAKT_TRY(Message message, call_serializer(type, [&] { return type.decode(named->body); }));
    return Incoming(std::move(message));
  }
  if (named && unknown == UnknownTypes::keep) {
    GOAKT_TRY(Message message, Message::parse(named->type_name, named->body));
    return Incoming(std::move(message));
  }
  // These texts are GoAkt's. It tries the users' serializers in random order, and answers with the
  // error of the last one.
  const auto has = [&](Format format) {
    return std::ranges::any_of(by_name_,
                               [&](const auto& one) { return one.second.format == format; });
  };
  const std::string last = has(Format::json) ? "JSON" : has(Format::cbor) ? "CBOR" : "";
  if (last.empty()) return not_serializable("remote: not a reliable delivery frame");
  if (!named) return not_serializable("remote: malformed or truncated " + last + " frame");
  return not_serializable("remote: " + last +
                          " type not registered: " + std::string(named->type_name));
}

}  // namespace goakt::wire
