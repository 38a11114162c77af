#include "goakt/base/formats/safe_text.h"

#include "goakt/base/formats/secret_names.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <span>

namespace goakt {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool is_part_of_word(char c) {
  return is_letter_or_digit(c) || c == '_' || c == '-' || c == '.';
}

bool ends_with_any(std::string_view name, std::span<const std::string_view> endings) {
  const std::string plain = plain_spelling(name);
  return std::ranges::any_of(endings, [&](std::string_view end) { return plain.ends_with(end); });
}

// `rest` follows the "://" of a URL. A password that is not encoded can contain "/" and "@".
std::string_view userinfo_in(std::string_view rest) {
  rest = rest.substr(0, rest.find("://"));
  rest = rest.substr(0, rest.find_first_of(" \"\n"));
  const std::size_t at = rest.rfind('@');
  if (at == kNowhere || rest.find_first_of("/?") < rest.find_first_of(":@")) return {};
  const std::string_view userinfo = rest.substr(0, at);
  // Hints explain the syntax with this placeholder.
  return userinfo.ends_with("USER:PASSWORD") ? std::string_view() : userinfo;
}

// Returns the length of what stands between a name and its value in a query, in the keywords of
// libpq, in TOML, in a header, in YAML or in JSON, or 0.
std::size_t assignment_at(std::string_view text) {
  for (const std::string_view sign : {" = ", " =", "=", ": "})
    if (text.starts_with(sign)) return sign.size();
  // The value must be a string, because an error can also have a colon after a quoted name.
  for (const std::string_view sign : {R"(":")", R"(": ")"})
    if (text.starts_with(sign)) return sign.size() - 1;
  return 0;
}

// Returns the length of the scheme before the credential in the header Authorization, or 0.
std::size_t scheme_at(std::string_view text) {
  for (const std::string_view scheme : {"Bearer ", "Basic "})
    if (equal_ignoring_case(text.substr(0, scheme.size()), scheme)) return scheme.size();
  return 0;
}

bool looks_generated(std::string_view value) {
  const auto is_a_letter = [](char c) { return is_letter_or_digit(c) && !is_digit(c); };
  return std::ranges::any_of(value, is_a_letter) &&
         std::ranges::any_of(value, [](char c) { return is_digit(c); }) &&
         !value.starts_with('/') && value.find("://") == kNowhere;
}

// Errors also have the form "NAME: TEXT", so this tells a value from the first word of such a text.
// `after` follows the word.
bool is_value_after_colon(std::string_view name, std::string_view word, std::string_view after) {
  if (looks_generated(word)) return true;
  // These are often followed by a single word, as in "token: expired".
  constexpr std::string_view kSubjectsOfErrors[] = {"authorization", "token"};
  return !ends_with_any(name, kSubjectsOfErrors) &&
         (!after.starts_with(' ') || word.ends_with(','));
}

// `rest` follows the name, and `before` precedes it.
std::string_view assigned_credential(char before, std::string_view name, std::string_view rest) {
  const bool has_bare_sign = rest.starts_with('=');
  const bool has_colon = rest.starts_with(':');
  rest.remove_prefix(assignment_at(rest));
  if (before == '/') return {};  // the name of an actor or a grain
  const bool is_in_query = !has_colon && (before == '?' || before == '&');
  if (!ends_with_any(name, kSecretWords) && !(is_in_query && ends_with_any(name, kHttpSecretWords)))
    return {};
  // A double quote can also be the end of a quotation that has an empty value.
  const bool is_quoted = rest.starts_with('\'') || (rest.size() > 1 && rest[0] == '"' &&
                                                    (!has_bare_sign || is_part_of_word(rest[1])));
  const std::size_t scheme = scheme_at(rest.substr(is_quoted ? 1 : 0));
  const std::string_view value =
      is_quoted ? rest.substr(1, rest.find(rest[0], 1) - 1)
                : rest.substr(0, rest.find_first_of(is_in_query ? " \"\n&" : " \"\n", scheme));
  if (scheme != 0) {
    const std::string_view credential = value.substr(scheme);
    // Hints explain the syntax with this placeholder.
    return credential.starts_with("TOKEN") ? std::string_view() : credential;
  }
  if (has_colon && !is_value_after_colon(name, value, {value.end(), rest.end()})) return {};
  return value;
}

bool is_bearer_token(std::string_view word) {
  constexpr std::size_t kTokenLength = 49;
  if (word.size() < kTokenLength) return false;
  if (word.starts_with("eyJ")) return std::ranges::count(word, '.') >= 2;
  // The names of metrics have the same prefix, but no capitals.
  return word.starts_with("goakt_") &&
         std::ranges::any_of(word, [](char c) { return c >= 'A' && c <= 'Z'; });
}

std::string_view private_key_in(std::string_view text) {
  constexpr std::string_view kLabel = "PRIVATE KEY-----";
  if (!text.starts_with(kLabel)) return {};
  const std::size_t end = text.find(kLabel, kLabel.size());
  return end == kNowhere ? text : text.substr(0, end + kLabel.size());
}

}  // namespace

bool is_control_character(std::string_view character) {
  const auto is_between = [character](std::string_view first, std::string_view last) {
    return character >= first && character <= last;
  };
  return character < " " || is_between("\x7F", "\xC2\x9F") ||
         is_between("\xE2\x80\xA8", "\xE2\x80\xAE") || is_between("\xE2\x81\xA6", "\xE2\x81\xA9");
}

std::string printable(std::string_view text, std::string_view kept) {
  std::string shown;
  shown.reserve(text.size());
  for (;;) {
    const auto special = std::ranges::find_if(text, [](char c) { return c < ' ' || c > '~'; });
    shown.append(text.begin(), special);
    text = {special, text.end()};
    if (text.empty()) return shown;
    const std::string_view character = text.substr(0, utf8_length(text));
    const bool is_safe = !character.empty() &&
                         (!is_control_character(character) || kept.find(character) != kNowhere);
    shown += is_safe ? character : "?";
    text.remove_prefix(std::max<std::size_t>(1, character.size()));
  }
}

bool is_credential_name(std::string_view name) {
  const std::string lower = lower_case(name);
  const auto is_in_name = [&](std::string_view word) { return lower.find(word) != kNowhere; };
  return lower != "idempotency-key" && (std::ranges::any_of(kSecretWords, is_in_name) ||
                                        std::ranges::any_of(kHttpSecretWords, is_in_name));
}

std::string_view find_credential(std::string_view text) {
  for (char before = ' ';;) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_part_of_word));
    const std::string_view rest = text.substr(word.size());
    std::string_view found;
    if (is_bearer_token(word))
      found = word;
    else if (rest.starts_with("://") && word != "goakt")  // goakt://SYSTEM@HOST is an actor
      found = userinfo_in(rest.substr(3));
    else if (assignment_at(rest) != 0)
      found = assigned_credential(before, word, rest);
    else
      found = private_key_in(text);
    if (!found.empty() || rest.empty()) return found;
    before = rest.front();
    text = rest.substr(1);
  }
}

std::string mask_credentials(std::string_view text) {
  std::string shown;
  for (auto found = find_credential(text); !found.empty(); found = find_credential(text)) {
    shown.append(text.begin(), found.begin()).append(kMasked);
    text = {found.end(), text.end()};
  }
  return shown.append(text);
}

}  // namespace goakt
