#pragma once

#include "goakt/base/export.h"

#include <string>
#include <string_view>

namespace goakt {

// Encodes a text as one segment of a path or as a value in a query: "a/b" becomes "a%2Fb".
GOAKT_INTERNAL_API std::string percent_encode(std::string_view text);

// Decodes "%41b" to "Ab". Returns false for an invalid escape.
GOAKT_INTERNAL_API bool percent_decode(std::string_view text, std::string& out);

}  // namespace goakt
