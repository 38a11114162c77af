#pragma once

#include "goakt/base/export.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Functions that parse and format text.
namespace goakt {

// Parses "250ms", "5s", "2m", "1h30m", "1d", or a number of seconds. Returns false if it cannot.
// More than 100 years become 100 years, so that the result can be added to a time.
GOAKT_API bool parse_duration(const std::string& text, std::chrono::milliseconds& out);

// Returns the known word that differs least from a mistyped one, or "" if each differs by more than
// two characters.
GOAKT_API std::string nearest(const std::string& word, const std::vector<std::string>& known);

// Base64 of RFC 4648, with padding. The decoder also accepts text without padding. It returns
// nothing if the text is invalid.
GOAKT_API std::string base64_encode(std::string_view bytes);
GOAKT_API std::optional<std::string> base64_decode(std::string_view text);

// Base64 with the alphabet for URLs and without padding, as in JSON Web Tokens.
GOAKT_API std::string base64url_encode(std::string_view bytes);
GOAKT_API std::optional<std::string> base64url_decode(std::string_view text);

// Encodes bytes as lower-case hexadecimal. The decoder accepts both cases, and returns nothing if
// the text is invalid.
GOAKT_API std::string hex_encode(std::string_view bytes);
GOAKT_API std::optional<std::string> hex_decode(std::string_view text);

// Returns the length of the valid UTF-8 sequence at the start of a text that is not empty, or 0 if
// there is none.
std::size_t utf8_length(std::string_view text);

// The functions below do not depend on the locale of the process, which a plugin may set, unlike
// printf, strtod and those of <cctype>. Letters are those of ASCII.
GOAKT_API std::string lower_case(std::string_view text);
GOAKT_API std::string upper_case(std::string_view text);
GOAKT_API bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept;

constexpr bool is_digit(char c) noexcept {
  return c >= '0' && c <= '9';
}

constexpr bool is_letter_or_digit(char c) noexcept {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Formats a number as printf does with "%.*f".
GOAKT_API std::string format_fixed(double value, int decimals);

// Parses a number with an optional exponent. Returns nothing if `text` contains anything else.
GOAKT_API std::optional<double> parse_real(std::string_view text);

// Returns the value of a hexadecimal digit, or -1 for other characters.
int hex_digit(char c);

}  // namespace goakt
