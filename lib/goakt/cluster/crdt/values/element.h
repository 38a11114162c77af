#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/fields.h"
#include "goakt/remote/wire/payload_type.h"

#include <compare>
#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace google::protobuf {
class Message;
}

namespace goakt {
class Json;
}

namespace goakt::crdt {

// Go's type `int`, which GoAkt tells apart from `int64`. Use it only for values that are shared
// with Go code that writes `int`.
enum class GoInt : std::int64_t {};

// Returns the JSON form of a protobuf message, or nullopt if it has none.
using PrintMessage =
    std::function<std::optional<Json>(std::string_view type_name, std::string_view bytes)>;

// An application value in the encoded form in which replicated data stores it. Elements are used
// for the contents of sets and registers, and for the keys of maps. The encoding consists of a type
// name and the value, which is either a protobuf message or CBOR. Because elements are kept
// encoded, a node can hold and pass on elements of types that it does not know. Elements are equal
// if their bytes are equal.
class GOAKT_API Element {
 public:
  // Creates the empty element, which has no type and differs from all others.
  Element() = default;

  // Encodes a std::string, a bool, an integer of a fixed width, a floating-point number, a GoInt or
  // a protobuf message.
  template <class T>
  static Element of(const T& value) {
    if constexpr (std::derived_from<T, google::protobuf::Message>) {
      return of_message(value);
    } else {
      std::string body;
      wire::ValueWriter out(wire::Format::cbor, body);
      wire::write_value(out, static_cast<Plain<T>>(value));
      return Element(name_of<T>(), body);
    }
  }

  // Checks the bytes of a peer, and gives numbers and strings the encoding that of() uses.
  // Error: invalid_message.
  [[nodiscard]] static Result<Element> parse(std::string_view frame);

  // Decodes the element. Returns nullopt if it has another type.
  template <class T>
  std::optional<T> as() const {
    if constexpr (std::derived_from<T, google::protobuf::Message>) {
      T message;
      if (read_message(message)) return message;
    } else if (const auto tree = read_primitive(name_of<T>())) {
      Plain<T> value{};
      if (wire::read_value(*tree, value)) return static_cast<T>(std::move(value));
    }
    return std::nullopt;
  }

  // Returns the bytes that are sent to other nodes.
  const std::string& frame() const noexcept { return frame_; }

  // Returns a primitive value as itself, and any other as an object with its "type" and either its
  // "value" or, if `print` cannot decode it, its "bytes" in Base64.
  Json to_json(const PrintMessage& print = {}) const;

  // Compares the bytes.
  auto operator<=>(const Element&) const = default;

 private:
  template <class T>
  using Plain = std::conditional_t<std::same_as<T, GoInt>, std::int64_t, T>;

  template <class T>
  static constexpr std::string_view name_of() {
    static_assert(!wire::builtin_name<Plain<T>>().empty(),
                  "an element must be a std::string, a bool, a number or a protobuf message");
    return std::same_as<T, GoInt> ? "int" : wire::builtin_name<T>();
  }

  Element(std::string_view type_name, std::string_view body);

  static Element of_message(const google::protobuf::Message& message);
  bool read_message(google::protobuf::Message& message) const;
  std::optional<wire::Value> read_primitive(std::string_view type_name) const;

  std::string frame_;
};

}  // namespace goakt::crdt
