#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <string>
#include <string_view>

// JSON strings for writers that cannot use Json::dump(), because they must not build a document or
// must produce the same bytes as a Go program.
namespace goakt {

// What is escaped besides quotes, backslashes and the characters below U+0020.
enum class JsonEscapes : std::uint8_t {
  minimal,    // nothing, as by GoAkt's serializer of messages
  printable,  // all other control characters; invalid UTF-8 is replaced
  html,       // <, >, &, U+2028 and U+2029, as by Go's encoding/json; invalid UTF-8 is replaced
};

// Appends the escaped text without quotes.
GOAKT_INTERNAL_API void append_json_escaped(std::string& out, std::string_view text,
                                            JsonEscapes escapes);

// Appends the escaped text in quotes.
inline void append_json_string(std::string& out, std::string_view text, JsonEscapes escapes) {
  out += '"';
  append_json_escaped(out, text, escapes);
  out += '"';
}

}  // namespace goakt
