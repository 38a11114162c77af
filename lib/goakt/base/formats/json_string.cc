#include "goakt/base/formats/json_string.h"

#include "goakt/base/formats/safe_text.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"

#include <algorithm>

namespace goakt {

namespace {

bool is_plain_in_json(unsigned char c, JsonEscapes escapes) {
  if (c < 0x20 || c == '"' || c == '\\') return false;
  if (escapes == JsonEscapes::minimal) return true;
  if (escapes == JsonEscapes::printable) return c < 0x7f;
  return c < 0x80 && c != '<' && c != '>' && c != '&';
}

// Returns what stands for a character that is not plain. An empty one means invalid UTF-8.
std::string json_escape_of(std::string_view character, JsonEscapes escapes) {
  if (character.empty()) return "\\ufffd";
  if (character == "\"" || character == "\\") return {'\\', character.front()};
  if (character == "\n") return "\\n";
  if (character == "\r") return "\\r";
  if (character == "\t") return "\\t";
  if (escapes == JsonEscapes::html) {
    if (character == "\b") return "\\b";
    if (character == "\f") return "\\f";
    if (character == "\u2028") return "\\u2028";
    if (character == "\u2029") return "\\u2029";
  }
  if (character.size() == 1) return "\\u00" + hex_encode(character);
  if (escapes != JsonEscapes::printable || !is_control_character(character))
    return std::string(character);
  const char32_t code = first_character(character).code;
  return "\\u" + hex_encode(std::string{static_cast<char>(code >> 8), static_cast<char>(code)});
}

}  // namespace

void append_json_escaped(std::string& out, std::string_view text, JsonEscapes escapes) {
  for (;;) {
    std::size_t plain = 0;
    while (plain < text.size() &&
           is_plain_in_json(static_cast<unsigned char>(text[plain]), escapes))
      ++plain;
    out.append(text.data(), plain);
    text.remove_prefix(plain);
    if (text.empty()) return;
    const std::size_t length = utf8_length(text);
    out += json_escape_of(text.substr(0, length), escapes);
    text.remove_prefix(std::max<std::size_t>(1, length));
  }
}

}  // namespace goakt
