#pragma once

#include "goakt/base/export.h"

#include <string>
#include <string_view>

namespace goakt {

// Encodes a text as one segment of a path or as a value in a query: "a/b" becomes "a%2Fb".
GOAKT_INTERNAL_API std::string percent_encode(std::string_view text);

// Decodes "%41b" to "Ab". Returns false for an invalid escape.
GOAKT_INTERNAL_API bool percent_decode(std::string_view text, std::string& out);

// Returns the word by which goaktctl names an object: "grain/cart/4711". If a shell or xargs could
// split or interpret the id, it is percent-encoded, and the noun says so: "grain%/cart/a%20b".
// Without that mark, a script that writes grain/cart/$USER would reach "ada" for the user "%61da".
GOAKT_INTERNAL_API std::string name_word(std::string_view noun, std::string_view id);

// The same for a suggested command, in which an id that cannot be misread stands alone.
GOAKT_INTERNAL_API std::string hint_word(std::string_view noun, std::string_view id);

}  // namespace goakt
