#pragma once

#include "goakt/base/text.h"
#include "goakt/remote/wire/value.h"

#include <cmath>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

// Describes the fields of a struct, so that it can be sent as CBOR or JSON. List them in the order
// of the Go struct, with the names of its tags:
//
//   struct Order {
//     std::string id;
//     std::int64_t amount = 0;
//     std::optional<Item> item;                          // a pointer in Go
//     static constexpr auto fields = goakt::wire::describe(
//         goakt::wire::field("id", &Order::id), goakt::wire::field("amount", &Order::amount),
//         goakt::wire::field("item", &Order::item));
//   };
//
// Supported types are bool, integers, float, double, std::string, std::vector, std::map with keys
// of type std::string, std::optional (null if empty), Time, and other described structs. A vector
// of bytes is sent as a byte string.
namespace goakt::wire {

// Maps one data member of a C++ struct to its field name in CBOR or JSON.
template <class Struct, class T>
struct Field {
  std::string_view name;  // as in the tag of the Go struct
  T Struct::*member;      // has the value
};

// Describes one member.
template <class Struct, class T>
constexpr Field<Struct, T> field(std::string_view name, T Struct::*member) {
  return {name, member};
}

// Returns the value for the static member `fields` of a struct.
template <class... F>
constexpr std::tuple<F...> describe(F... fields) {
  return {fields...};
}

// A struct that has the member `fields`.
template <class T>
concept Described = requires {
  std::tuple_size<std::remove_cvref_t<decltype(T::fields)>>::value;
};

namespace internal {

template <class T>
inline constexpr bool kIsOptional = false;
template <class T>
inline constexpr bool kIsOptional<std::optional<T>> = true;
template <class T>
inline constexpr bool kIsVector = false;
template <class T>
inline constexpr bool kIsVector<std::vector<T>> = true;
template <class T>
inline constexpr bool kIsMap = false;
template <class T, class C>
inline constexpr bool kIsMap<std::map<std::string, T, C>> = true;
template <class T>
inline constexpr bool kIsBytes =
    std::same_as<T, std::vector<std::byte>> || std::same_as<T, std::vector<std::uint8_t>>;
template <class T>
inline constexpr bool kAlwaysFalse = false;

}  // namespace internal

// Encodes a value of any of the supported types.
template <class T>
void write_value(ValueWriter& out, const T& value) {
  using namespace internal;
  if constexpr (std::same_as<T, bool>) {
    out.boolean(value);
  } else if constexpr (std::floating_point<T>) {
    out.real(value);
  } else if constexpr (std::signed_integral<T>) {
    out.integer(value);
  } else if constexpr (std::unsigned_integral<T>) {
    out.natural(value);
  } else if constexpr (std::same_as<T, std::string>) {
    out.text(value);
  } else if constexpr (std::same_as<T, Time>) {
    out.time(value);
  } else if constexpr (kIsOptional<T>) {
    if (value)
      write_value(out, *value);
    else
      out.null();
  } else if constexpr (kIsBytes<T>) {
    out.bytes({reinterpret_cast<const char*>(value.data()), value.size()});
  } else if constexpr (kIsVector<T>) {
    out.list(value.size());
    for (const typename T::value_type& item : value) write_value(out, item);
    out.end_list();
  } else if constexpr (kIsMap<T>) {
    out.map(value.size());
    for (const auto& [key, item] : value) {
      out.key(key);
      write_value(out, item);
    }
    out.end_map();
  } else if constexpr (Described<T>) {
    out.map(std::tuple_size_v<std::remove_cvref_t<decltype(T::fields)>>);
    std::apply(
        [&](const auto&... f) { ((out.key(f.name), write_value(out, value.*f.member)), ...); },
        T::fields);
    out.end_map();
  } else {
    static_assert(kAlwaysFalse<T>,
                  "this type cannot be serialized: see goakt/remote/wire/fields.h");
  }
}

namespace internal {

template <std::integral T>
bool read_integer(const Value& from, T& to) {
  if (const auto* number = from.as<std::int64_t>()) {
    if (!std::in_range<T>(*number)) return false;
    to = static_cast<T>(*number);
    return true;
  }
  const auto* number = from.as<std::uint64_t>();
  if (number == nullptr || !std::in_range<T>(*number)) return false;
  to = static_cast<T>(*number);
  return true;
}

inline bool read_real(const Value& from, double& to) {
  if (const auto* real = from.as<double>())
    to = *real;
  else if (const auto* number = from.as<std::int64_t>())
    to = static_cast<double>(*number);
  else if (const auto* natural = from.as<std::uint64_t>())
    to = static_cast<double>(*natural);
  else
    return false;
  return true;
}

// Byte strings are a type of their own in CBOR and base64 text in JSON. A list of numbers is
// accepted, too.
template <class T>
bool read_bytes(const Value& from, T& to) {
  if (const auto* list = from.as<List>()) {
    to.clear();
    for (const Value& item : *list) {
      std::uint8_t byte = 0;
      if (!item.is_null() && !read_integer(item, byte)) return false;
      to.push_back(static_cast<typename T::value_type>(byte));
    }
    return true;
  }
  std::optional<std::string> bytes;
  if (const auto* binary = from.as<Bytes>())
    bytes = binary->data;
  else if (const auto* text = from.as<std::string>())
    bytes = base64_decode(*text);
  if (!bytes) return false;
  const auto* data = reinterpret_cast<const typename T::value_type*>(bytes->data());
  to.assign(data, data + bytes->size());
  return true;
}

inline bool read_time(const Value& from, Time& to) {
  if (const auto* text = from.as<std::string>()) {
    const auto time = parse_time(*text);
    if (time) to = *time;
    return time.has_value();
  }
  double seconds = 0;
  if (const auto* real = from.as<double>(); real != nullptr && std::isnan(*real)) {
    to = Time{};
    return true;
  }
  // 64-bit nanoseconds cover 292 years before and after 1970.
  if (!read_real(from, seconds) || !(std::abs(seconds) < 9.2e9)) return false;
  std::int64_t whole = 0;
  if (read_integer(from, whole)) {
    to = Time(std::chrono::seconds(whole));
    return true;
  }
  const double floor = std::floor(seconds);
  to = Time(std::chrono::seconds(static_cast<std::int64_t>(floor)) +
            std::chrono::nanoseconds(std::llround((seconds - floor) * 1e9)));
  return true;
}

}  // namespace internal

// Returns false if the value has another type or is out of range. Null becomes the default value,
// missing fields remain unchanged, and unknown keys are ignored.
template <class T>
bool read_value(const Value& from, T& to) {
  using namespace internal;
  if (from.is_null()) {
    to = T();
    return true;
  }
  if constexpr (std::same_as<T, bool>) {
    const bool* value = from.as<bool>();
    if (value != nullptr) to = *value;
    return value != nullptr;
  } else if constexpr (std::floating_point<T>) {
    double value = 0;
    if (!read_real(from, value)) return false;
    to = static_cast<T>(value);
    return true;
  } else if constexpr (std::integral<T>) {
    return read_integer(from, to);
  } else if constexpr (std::same_as<T, std::string>) {
    const auto* value = from.as<std::string>();
    if (value != nullptr) to = *value;
    return value != nullptr;
  } else if constexpr (std::same_as<T, Time>) {
    return read_time(from, to);
  } else if constexpr (kIsOptional<T>) {
    return read_value(from, to.emplace());
  } else if constexpr (kIsBytes<T>) {
    return read_bytes(from, to);
  } else if constexpr (kIsVector<T>) {
    const auto* list = from.as<List>();
    if (list == nullptr) return false;
    to.clear();
    for (const Value& item : *list) {
      typename T::value_type value{};
      if (!read_value(item, value)) return false;
      to.push_back(std::move(value));
    }
    return true;
  } else if constexpr (kIsMap<T>) {
    const auto* map = from.as<Map>();
    if (map == nullptr || map->has_integer_keys) return false;
    to.clear();
    for (const auto& [key, item] : map->entries) {
      typename T::mapped_type value{};
      if (!read_value(item, value)) return false;
      to.insert_or_assign(key, std::move(value));
    }
    return true;
  } else if constexpr (Described<T>) {
    const auto* map = from.as<Map>();
    if (map == nullptr) return false;
    const auto take = [&](const auto& f) {
      const Value* value = map->find(f.name);
      return value == nullptr || read_value(*value, to.*f.member);
    };
    return std::apply([&](const auto&... f) { return (take(f) && ...); }, T::fields);
  } else {
    static_assert(kAlwaysFalse<T>,
                  "this type cannot be serialized: see goakt/remote/wire/fields.h");
  }
}

}  // namespace goakt::wire
