#pragma once

#include "goakt/base/formats/json.h"

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

// Converts plain structs to and from Json. A function in the namespace of a struct lists its fields
// once for both directions:
//
//   void json_fields(json_struct::Is<Point> auto& point, auto field) {
//     field("x", point.x);
//     field("y", point.y);
//   }
//
// A field is a bool, a number, an enumeration, a string, a vector, a map by string or another such
// struct. A type with to_json_text(value) and from_json_text(text, value) becomes a string.
namespace goakt::json_struct {

template <class T, class Struct>
concept Is = std::same_as<std::remove_const_t<T>, Struct>;

template <class T>
concept Text = requires(T& value) {
  from_json_text(std::string(), value);
};

template <class T>
concept Vector = std::same_as<T, std::vector<typename T::value_type>>;

template <class T>
concept Map = std::same_as<typename T::key_type, std::string>;

enum class MissingKeys : std::uint8_t { keep_defaults, are_errors };

// The keys of objects are sorted, so the text does not depend on the order of the fields.
template <class T>
Json write(const T& value) {
  if constexpr (Text<T>) {
    return to_json_text(value);
  } else if constexpr (std::is_arithmetic_v<T> || Is<T, std::string>) {
    return value;
  } else if constexpr (std::is_enum_v<T>) {
    return static_cast<std::underlying_type_t<T>>(value);
  } else if constexpr (Vector<T>) {
    Json items = Json::array();
    for (const auto& item : value) items.push_back(json_struct::write(item));
    return items;
  } else {
    std::vector<Json::Member> members;
    const auto add = [&](std::string key, const auto& field) {
      members.push_back({std::move(key), json_struct::write(field)});
    };
    if constexpr (Map<T>) {
      for (const auto& [key, item] : value) add(key, item);
    } else {
      json_fields(value, add);
    }
    std::ranges::sort(members, {}, &Json::Member::key);
    return Json::object(std::move(members));
  }
}

// Returns false if a value has the wrong type or does not fit. Ignores unknown keys.
template <class T>
bool read(const Json& json, T& value, MissingKeys missing) {
  if constexpr (Text<T>) {
    from_json_text(json.text(), value);
    return json.is_string();
  } else if constexpr (Is<T, std::string>) {
    value = json.text();
    return json.is_string();
  } else if constexpr (Is<T, bool>) {
    value = json.is_true();
    return json.is_bool();
  } else if constexpr (Is<T, double>) {
    value = json.number().value_or(0);
    return json.is_number();
  } else if constexpr (std::integral<T>) {
    const auto assign = [&](auto number) {
      value = static_cast<T>(number.value_or(0));
      return number && std::in_range<T>(*number);
    };
    return assign(json.count()) || assign(json.integer());
  } else if constexpr (std::is_enum_v<T>) {
    std::underlying_type_t<T> number = 0;
    if (!json_struct::read(json, number, missing)) return false;
    value = T{number};
    return true;
  } else if constexpr (Vector<T>) {
    for (const Json& item : json.items())
      if (!json_struct::read(item, value.emplace_back(), missing)) return false;
    return json.is_array();
  } else if constexpr (Map<T>) {
    for (const auto& [key, item] : json.members())
      if (!json_struct::read(item, value[key], missing)) return false;
    return json.is_object();
  } else {
    bool is_valid = json.is_object();
    json_fields(value, [&](std::string_view key, auto& field) {
      const Json* const found = json.find(key);
      if (found ? !json_struct::read(*found, field, missing) : missing == MissingKeys::are_errors)
        is_valid = false;
    });
    return is_valid;
  }
}

// Returns nothing if the text is not JSON or read() refuses it.
template <class T>
std::optional<T> parse(std::string_view text, MissingKeys missing = MissingKeys::keep_defaults) {
  const Result<Json> json = Json::parse(text);
  T value{};
  if (!json || !json_struct::read(*json, value, missing)) return std::nullopt;
  return value;
}

}  // namespace goakt::json_struct
