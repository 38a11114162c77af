#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <string>
#include <string_view>

// Decodes and repairs UTF-8, with utf8proc. Overlong forms and surrogates are invalid.
namespace goakt {

struct Utf8Character {
  char32_t code = 0;
  std::size_t size = 0;  // in bytes; 0 if there is no valid character
};

GOAKT_INTERNAL_API Utf8Character first_character(std::string_view text);

// Returns the longest beginning of a text that is valid.
GOAKT_INTERNAL_API std::string_view valid_utf8_prefix(std::string_view text);

inline bool is_valid_utf8(std::string_view text) {
  return valid_utf8_prefix(text).size() == text.size();
}

// Replaces each invalid byte by "?". Ends with the character that reaches `size` bytes.
GOAKT_INTERNAL_API std::string repaired_utf8(std::string_view text,
                                             std::size_t size = std::string_view::npos);

// Returns the number of columns that a character occupies in a terminal: 0, 1 or 2.
GOAKT_INTERNAL_API std::size_t column_width(char32_t code);

}  // namespace goakt
