#pragma once

#include "goakt/base/text.h"

#include <string>
#include <string_view>

// Names of types, that is of kinds of actors, of dependencies and of messages. As in GoAkt, names
// that differ only in case or in surrounding white space are the same.
namespace goakt::names {

inline std::string_view trim(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n\v\f";
  const auto begin = text.find_first_not_of(kSpace);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(kSpace) - begin + 1);
}

// Returns the form that is equal for equal names.
inline std::string normalize_type(std::string_view name) {
  return lower_case(trim(name));
}

inline bool is_same_type(std::string_view a, std::string_view b) {
  return equal_ignoring_case(trim(a), trim(b));
}

}  // namespace goakt::names
