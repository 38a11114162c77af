#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/value.h"

#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::wire {

// Go's name of a built-in type ("string", "int64", ...), or "" for all other types.
template <class M>
constexpr std::string_view builtin_name() {
  if constexpr (std::same_as<M, std::string>) return "string";
  if constexpr (std::same_as<M, bool>) return "bool";
  if constexpr (std::same_as<M, std::int8_t>) return "int8";
  if constexpr (std::same_as<M, std::int16_t>) return "int16";
  if constexpr (std::same_as<M, std::int32_t>) return "int32";
  if constexpr (std::same_as<M, std::int64_t>) return "int64";
  if constexpr (std::same_as<M, std::uint8_t>) return "uint8";
  if constexpr (std::same_as<M, std::uint16_t>) return "uint16";
  if constexpr (std::same_as<M, std::uint32_t>) return "uint32";
  if constexpr (std::same_as<M, std::uint64_t>) return "uint64";
  if constexpr (std::same_as<M, float>) return "float32";
  if constexpr (std::same_as<M, double>) return "float64";
  return {};
}

// Describes how messages of one non-protobuf C++ type are serialized for other nodes: the name
// under which the type is sent, and its encoding.
struct PayloadType {
  std::string name;                   // the same on all nodes: Go's PACKAGE.TYPE in lower case
  std::optional<Format> format;       // empty if the application encodes the type itself
  const MessageType* type = nullptr;  // the C++ type
  // Gets a message of that type. Called on any thread.
  std::function<Result<std::string>(const Message&)> encode;
  // Gets any bytes that a peer has sent. Called on any thread.
  std::function<Result<Message>(std::string_view)> decode;

  // For a struct that describes its fields (fields.h), or another type that is listed there. The
  // caller includes that header.
  template <class M>
  static PayloadType of(Format format, std::string_view name) {
    return {std::string(name), format, &message_type<M>(),
            [format](const Message& message) -> Result<std::string> {
              std::string bytes;
              ValueWriter out(format, bytes);
              write_value(out, *message.as<M>());
              return bytes;
            },
            [format](std::string_view bytes) -> Result<Message> {
              GOAKT_TRY(const Value value, parse_value(format, bytes));
              Message message = Message::make<M>();
              if (read_value(value, *message.as<M>())) return message;
              // GoAkt's text.
              return fail(ErrorCode::invalid_message,
                          format == Format::cbor ? "remote: failed to deserialize CBOR message"
                                                 : "remote: failed to deserialize JSON message");
            }};
  }

  // With functions of the application: `Result<std::string> encode(const M&)` and
  // `Result<M> decode(std::string_view)`.
  template <class M, class Encode, class Decode>
  static PayloadType of(std::string_view name, Encode encode, Decode decode) {
    return {std::string(name), std::nullopt, &message_type<M>(),
            [encode](const Message& message) -> Result<std::string> {
              return encode(*message.as<M>());
            },
            [decode](std::string_view bytes) -> Result<Message> {
              GOAKT_TRY(M value, Result<M>(decode(bytes)));
              return Message::of(std::move(value));
            }};
  }
};

}  // namespace goakt::wire
