#pragma once

#include <string>
#include <string_view>

namespace goakt {

// Returns the JSON pointer (RFC 6901) of a member or an item. That of the whole document is empty.
inline std::string json_pointer(std::string parent, std::string_view key) {
  parent += '/';
  for (const char c : key) {
    if (c == '~' || c == '/')
      parent += c == '~' ? "~0" : "~1";
    else
      parent += c;
  }
  return parent;
}

}  // namespace goakt
