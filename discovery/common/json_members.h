#pragma once

#include <cstdint>
#include <string>

// Reads the JSON of a server, whatever its shape. These are templates, so that this header need not
// include the JSON library.
namespace goakt::discovery {

// Returns the member with that path of names, or null if there is none.
template <class Value, class... Names>
const Value& member(const Value& object, const char* name, Names... more) {
  static const Value null;
  const auto found = object.find(name);
  if (found == object.end()) return null;
  if constexpr (sizeof...(more) == 0)
    return *found;
  else
    return member(*found, more...);
}

// Returns an empty text unless the value is a string.
template <class Value>
std::string text_of(const Value& value) {
  return value.is_string() ? value.template get<std::string>() : std::string();
}

// Returns 0 unless the value is an integer.
template <class Value>
std::int64_t integer_of(const Value& value) {
  return value.is_number_integer() ? value.template get<std::int64_t>() : 0;
}

}  // namespace goakt::discovery
