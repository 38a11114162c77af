#pragma once

#include "goakt/base/export.h"
#include "goakt/config/keys.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The syntax of the values of settings.
namespace goakt::config {

// Returns the value of an environment variable, or nothing if it is not set.
using Environment = std::function<std::optional<std::string>(const std::string&)>;

// Returns what is wrong with a value of that key, for example "must be true or false", or nothing
// if it is valid. Does not check the items of a list or a map.
GOAKT_API std::optional<std::string> value_error(const Key& key, const std::string& text);

// Returns true for an IPv4 address, and for an IPv6 address without brackets.
bool is_ip(const std::string& text);
GOAKT_API std::optional<std::int64_t> parse_whole_number(std::string_view text);
// Parses "64KiB", "16MiB", "1GiB", "1TiB", or a number of bytes.
GOAKT_API std::optional<std::int64_t> parse_size(std::string_view text);
// Returns the shortest decimal number, without an exponent, that is read as that value.
GOAKT_API std::string real_text(double value);
// Splits the items "a=1" and "b = 2". Returns nothing if one has no name or no '='.
GOAKT_API std::optional<std::vector<std::pair<std::string, std::string>>> parse_map(
    const std::vector<std::string>& items);
// Splits the choices of a key, "a|b|c".
GOAKT_API std::vector<std::string> choices_of(const Key& key);

// Replaces ${NAME} and ${NAME:-default} in `text` by the values of variables, and $$ by $. Returns
// the error if the text cannot be expanded, and then leaves it as it was.
GOAKT_API std::optional<std::string> expand(std::string& text, const Environment& environment);

}  // namespace goakt::config
