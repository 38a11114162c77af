#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/records/kind.h"

#include <google/protobuf/unknown_field_set.h>

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

// Converts plain structs to and from protobuf messages. A function in the namespace of a struct
// numbers its fields once for both directions:
//
//   static void record_fields(records::Is<Point> auto& point, auto field) {
//     field(1, point.x);
//     field(2, point.y);
//   }
//
// A field is a bool, an integer, an enumeration, a WallTime, a string, another such struct, or an
// optional, a vector or a map of those. A type with to_record_text(value) and
// from_record_text(text, value) becomes a string. Any other value than such a struct is the only
// field of its message.
//
// Later releases read these messages, so the numbers of fields and enumerators never change.
namespace goakt::records {

template <class T, class Struct>
concept Is = std::same_as<std::remove_const_t<T>, Struct>;

// Equal values have equal bytes.
template <class T>
std::string encode(const T& value);
// Returns nothing if the bytes are invalid. Unknown fields are ignored, and missing ones keep their
// defaults.
template <class T>
std::optional<T> decode(const std::string& bytes);

template <class Value>
constexpr Kind<Value> kind_of(std::string_view name, InOutage in_outage = InOutage::refused,
                              Value (*merge)(const Value&, const Value&) = nullptr) {
  return {name, &encode<Value>, &decode<Value>, in_outage, merge};
}

namespace codec {

using Field = google::protobuf::UnknownField;
using Fields = google::protobuf::UnknownFieldSet;

template <class T, template <class...> class Template>
inline constexpr bool kIsA = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool kIsA<Template<Arguments...>, Template> = true;

struct AnyField {
  template <class T>
  void operator()(int, T&) const {}
};

template <class T>
concept Struct = requires(T& value) {
  record_fields(value, AnyField());
};

template <class T>
concept Text = requires(T& value) {
  from_record_text(std::string(), value);
};

template <class T, class Visit>
void for_each_field(T& value, const Visit& visit) {
  if constexpr (Struct<T>) {
    record_fields(value, visit);
  } else if constexpr (kIsA<std::remove_const_t<T>, std::pair>) {
    visit(1, value.first);
    visit(2, value.second);
  } else {
    visit(1, value);
  }
}

template <class T>
void write_field(Fields& message, int number, const T& value) {
  if constexpr (Text<T>) {
    message.AddLengthDelimited(number, to_record_text(value));
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    message.AddVarint(number, static_cast<std::uint64_t>(value));
  } else if constexpr (Is<T, WallTime>) {
    codec::write_field(message, number, value.time_since_epoch().count());
  } else if constexpr (Is<T, std::string>) {
    message.AddLengthDelimited(number, value);
  } else if constexpr (kIsA<T, std::optional>) {
    if (value) codec::write_field(message, number, *value);
  } else if constexpr (kIsA<T, std::vector> || kIsA<T, std::map>) {
    for (const auto& item : value) codec::write_field(message, number, item);
  } else {
    static_assert(Struct<T> || kIsA<T, std::pair>, "the type has no record_fields()");
    message.AddLengthDelimited(number, records::encode(value));
  }
}

template <class T>
bool read_message(const std::string& bytes, T& value);

template <class T>
bool read_field(const Field& field, T& value) {
  [[maybe_unused]] const bool is_number = field.type() == Field::TYPE_VARINT;
  if constexpr (!Text<T> && (std::is_integral_v<T> || std::is_enum_v<T>)) {
    if (is_number) value = static_cast<T>(field.varint());
    return is_number;
  } else if constexpr (Is<T, WallTime>) {
    if (is_number) value = WallTime(Duration(static_cast<std::int64_t>(field.varint())));
    return is_number;
  } else if constexpr (kIsA<T, std::optional>) {
    value = typename T::value_type();
    return codec::read_field(field, *value);
  } else if constexpr (kIsA<T, std::vector>) {
    return codec::read_field(field, value.emplace_back());
  } else if constexpr (kIsA<T, std::map>) {
    std::pair<typename T::key_type, typename T::mapped_type> entry;
    return codec::read_field(field, entry) && value.insert(std::move(entry)).second;
  } else {
    if (field.type() != Field::TYPE_LENGTH_DELIMITED) return false;
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): newer protobuf has a view.
    std::string bytes(field.length_delimited());
    if constexpr (Text<T>)
      from_record_text(bytes, value);
    else if constexpr (Is<T, std::string>)
      value = std::move(bytes);
    else
      return codec::read_message(bytes, value);
    return true;
  }
}

template <class T>
bool read_message(const std::string& bytes, T& value) {
  Fields message;
  bool is_valid = message.ParseFromString(bytes);
  codec::for_each_field(value, [&](int number, auto& member) {
    for (int i = 0; i < message.field_count() && is_valid; ++i)
      if (const Field& field = message.field(i); field.number() == number)
        is_valid = codec::read_field(field, member);
  });
  return is_valid;
}

}  // namespace codec

template <class T>
std::string encode(const T& value) {
  codec::Fields message;
  codec::for_each_field(
      value, [&](int number, const auto& member) { codec::write_field(message, number, member); });
  std::string bytes;
  static_cast<void>(message.SerializeToString(&bytes));
  return bytes;
}

template <class T>
std::optional<T> decode(const std::string& bytes) {
  T value{};
  if (!codec::read_message(bytes, value)) return std::nullopt;
  return value;
}

}  // namespace goakt::records
