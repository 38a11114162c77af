#include "goakt/base/formats/utf8.h"

#include <algorithm>
#include <utf8proc.h>

namespace goakt {

Utf8Character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t size =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                       static_cast<utf8proc_ssize_t>(text.size()), &code);
  if (size <= 0) return {};
  return {static_cast<char32_t>(code), static_cast<std::size_t>(size)};
}

std::string_view valid_utf8_prefix(std::string_view text) {
  std::size_t valid = 0;
  while (valid < text.size()) {
    const bool is_ascii = static_cast<unsigned char>(text[valid]) < 0x80;
    const std::size_t size = is_ascii ? 1 : first_character(text.substr(valid)).size;
    if (size == 0) break;
    valid += size;
  }
  return text.substr(0, valid);
}

std::string repaired_utf8(std::string_view text, std::size_t size) {
  std::string valid;
  while (!text.empty() && valid.size() < size) {
    const std::size_t length = first_character(text).size;
    valid += length == 0 ? std::string_view("?") : text.substr(0, length);
    text.remove_prefix(std::max<std::size_t>(1, length));
  }
  return valid;
}

std::size_t column_width(char32_t code) {
  return static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(code)));
}

}  // namespace goakt
