#pragma once

#include "goakt/base/export.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

// Lines and lists as people write them, in files, variables, flags and requests.
namespace goakt {

// Removes the white space at both ends.
inline std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n\v\f";
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  return text.substr(0, text.find_last_not_of(kSpace) + 1);
}

GOAKT_INTERNAL_API std::string_view without_byte_order_mark(std::string_view text);

// Returns true for UTF-8 without zero bytes.
GOAKT_INTERNAL_API bool is_plain_text(std::string_view bytes);

// Removes the first line from `rest`, and returns it trimmed. Any line may have a byte order mark,
// because files are concatenated.
GOAKT_INTERNAL_API std::string_view pop_line(std::string_view& rest);
// Returns the trimmed lines that are not empty.
GOAKT_INTERNAL_API std::vector<std::string> nonblank_lines(std::string_view text);

// Removes the first item from a list whose items end at commas or line ends, and returns it
// trimmed. It may be empty.
GOAKT_INTERNAL_API std::string_view pop_item(std::string_view& rest);
// Returns the items that are not empty.
GOAKT_INTERNAL_API std::vector<std::string> split_list(std::string_view list);
// Returns true for a list such as "a," or "a, ,b".
GOAKT_INTERNAL_API bool has_empty_item(std::string_view list);

}  // namespace goakt
