#pragma once

#include "goakt/base/error.h"

#include <string>
#include <string_view>

// For the places that have one text for a failure, and no field for its remedy.
namespace goakt {

// Returns "MESSAGE; HINT", or only the message if the hint is empty.
inline std::string text_with_hint(std::string message, std::string_view hint) {
  if (!hint.empty()) message.append("; ").append(hint);
  return message;
}

inline std::string text_with_hint(const Error& error) {
  return text_with_hint(error.message(), error.hint());
}

}  // namespace goakt
