#include "goakt/config/toml_text.h"

#include "goakt/base/text.h"

#include <toml++/toml.h>

#include <algorithm>
#include <sstream>

namespace goakt::config {

namespace {

constexpr int kMaxTomlNesting = 32;

// Returns the position of the last character of the string that begins at `at`.
std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string triple(3, quote);
  const std::string_view delimiter =
      std::string_view(triple).substr(0, text.substr(at).starts_with(triple) ? 3 : 1);
  for (at += delimiter.size(); at < text.size() && !text.substr(at).starts_with(delimiter); ++at)
    if (text[at] == '\\' && quote == '"') ++at;
  // The content of a string of several lines may end with quotes.
  while (delimiter.size() > 1 && at + 1 < text.size() && text[at + 1] == quote) ++at;
  return at;
}

}  // namespace

Status check_toml_nesting(std::string_view text, const std::string& path) {
  int parts = 1;
  int levels = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') at = end_of_toml_string(text, at);
    if (c == '#') at = std::min(text.find('\n', at), text.size()) - 1;
    if (c == '.') ++parts;
    if (c == '=' || c == ',' || c == '\n') parts = 1;
    if (c == '[' || c == '{') ++levels;
    if (c == ']' || c == '}') --levels;
    if (std::max(parts, levels) > kMaxTomlNesting)
      return fail(ErrorCode::invalid_argument,
                  path + ":" + std::to_string(std::ranges::count(text.substr(0, at), '\n') + 1) +
                      ": nested deeper than " + std::to_string(kMaxTomlNesting) + " levels");
  }
  return {};
}

std::string toml_string(std::string_view text) {
  const toml::value<std::string> value{std::string(text)};
  std::ostringstream out;
  out << toml::toml_formatter(value, toml::format_flags::allow_unicode_strings);
  return std::move(out).str();
}

std::string toml_key(std::string_view name) {
  const bool is_bare = !name.empty() && std::ranges::all_of(name, [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '_';
  });
  return is_bare ? std::string(name) : toml_string(name);
}

}  // namespace goakt::config
