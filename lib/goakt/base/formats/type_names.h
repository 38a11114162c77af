#pragma once

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"

#include <string>
#include <string_view>

// Names of types, that is of kinds of actors, of dependencies and of messages. As in GoAkt, names
// that differ only in case or in surrounding white space are the same.
namespace goakt::names {

// Returns the form that is equal for equal names.
inline std::string normalize_type(std::string_view name) {
  return lower_case(trimmed(name));
}

inline bool is_same_type(std::string_view a, std::string_view b) {
  return equal_ignoring_case(trimmed(a), trimmed(b));
}

}  // namespace goakt::names
