#include "goakt/plugin/http_client/internal/details.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/text.h"
#include "goakt/net/http/client/url.h"

#include <algorithm>
#include <charconv>
#include <ranges>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::http_client {

namespace {

constexpr std::size_t kMaxExcerpt = 1024;
// A shorter text would also match ordinary words.
constexpr std::size_t kMinSecret = 6;
// Of the bodies of a request and its response, only the beginning is searched for secrets.
constexpr std::size_t kMaxSearched = 16 * 1024;

std::string percent_decoded(std::string_view text) {
  std::string plain;
  return percent_decode(text, plain) ? plain : std::string(text);
}

std::vector<std::string> secrets_of(const http::Url& url, const HttpHeaders& headers) {
  const std::string user = percent_decoded(url.user);
  const std::string password = percent_decoded(url.password);
  std::vector<std::string> secrets{user, password, base64_encode(user + ":" + password)};
  // A value may consist of several, as in "Bearer abc" and "a=b; c=d".
  const auto add_parts = [&](std::string_view text, char separator) {
    for (const auto range : std::views::split(text, separator)) {
      const std::string_view part(range.begin(), range.end());
      const std::string_view value = part.substr(part.find('=') + 1);
      secrets.insert(secrets.end(),
                     {std::string(part), std::string(value), percent_decoded(value)});
    }
  };
  add_parts(url.query, '&');
  for (auto [name, value] : headers) {
    if (!is_credential_name(name)) continue;
    std::ranges::replace_if(
        value, [](char c) { return c == ';' || c == ','; }, ' ');
    add_parts(value, ' ');
    if (lower_case(value).starts_with("basic "))
      add_parts(base64_decode(value.substr(value.rfind(' ') + 1)).value_or(""), ':');
  }
  return secrets;
}

// Returns the name before the colon of a JSON member or the equals sign of a field, if there is
// one.
std::string_view name_before(std::string_view text, std::size_t separator) {
  std::string_view name = text.substr(0, separator);
  if (text[separator] == ':') {
    name = name.substr(0, name.find_last_not_of(" \t\r\n") + 1);
    if (!name.ends_with('"')) return {};
    name.remove_suffix(1);
  }
  return name.substr(name.find_last_of("\"&=:? \t\r\n") + 1);
}

// Returns the length of the JSON value at the start of a text, which may end within it.
std::size_t json_value_length(std::string_view text) {
  bool is_in_string = false;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) continue;
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    if (depth < 0 || (depth == 0 && c == ',')) return at;
  }
  return text.size();
}

// Returns the values of the members and fields that are named like credentials. No parser could
// read the text, which may be cut off or have any format.
std::vector<std::string_view> credential_fields(std::string_view text) {
  std::vector<std::string_view> values;
  for (std::size_t at = text.find_first_of(":="); at != std::string::npos;
       at = text.find_first_of(":=", at + 1)) {
    if (!is_credential_name(name_before(text, at))) continue;
    const std::string_view rest = text.substr(at + 1);
    values.push_back(rest.substr(
        0, text[at] == ':' ? json_value_length(rest) : rest.find_first_of("&\" \r\n", 1)));
    at += values.back().size();
  }
  return values;
}

// Removes a character, or its escape in a URL, JSON or HTML, from a text. Returns its code, or 0
// for a named entity.
unsigned take_unescaped(std::string_view& text) {
  constexpr std::size_t kMaxEntity = 10;
  unsigned code = 0;
  const auto is_number = [&](std::size_t begin, std::size_t end, int base) {
    return begin < end && end <= text.size() &&
           std::from_chars(text.data() + begin, text.data() + end, code, base).ptr ==
               text.data() + end;
  };
  const auto take = [&](std::size_t length) {
    text.remove_prefix(length);
    return code;
  };
  if (text.starts_with("%25") && is_number(3, 5, 16)) return take(5);  // encoded twice
  if (text.starts_with('%') && is_number(1, 3, 16)) return take(3);
  if (text.starts_with("\\u") && is_number(2, 6, 16)) return take(6);
  if (text.starts_with("&#")) {
    const std::size_t end = text.substr(0, kMaxEntity).find(';');
    if (is_number(2, end, 10) || is_number(3, end, 16)) return take(end + 1);
  }
  for (const std::string_view entity : {"&amp;", "&apos;", "&gt;", "&lt;", "&quot;"})
    if (text.starts_with(entity)) return take(entity.size());
  code = static_cast<unsigned char>(text.front());
  return take(1);
}

// The letters and digits of a text, which are the same however a service has escaped it.
struct Letters {
  explicit Letters(std::string_view source) {
    for (std::string_view rest = source; !rest.empty();) {
      const std::size_t begin = source.size() - rest.size();
      const unsigned code = take_unescaped(rest);
      if (code > 'z' || !is_letter_or_digit(static_cast<char>(code))) continue;
      text += static_cast<char>(code);
      places.emplace_back(begin, source.size() - rest.size());
    }
  }

  std::string text;
  std::vector<std::pair<std::size_t, std::size_t>> places;  // where each begins and ends
};

// Returns the positions of a secret that can be within an excerpt.
std::vector<std::size_t> occurrences_of(std::string_view secret, std::string_view text) {
  std::vector<std::size_t> found;
  if (secret.size() < kMinSecret) return found;
  text = text.substr(0, kMaxExcerpt + secret.size());
  for (auto at = text.find(secret); at != text.npos; at = text.find(secret, at + secret.size()))
    found.push_back(at);
  return found;
}

// `excerpt` stands for the beginning of `text`. A secret is also found if it ends beyond that.
void mask_secrets(std::string& excerpt, std::string_view text,
                  const std::vector<std::string>& secrets) {
  const auto mask = [&excerpt](std::size_t begin, std::size_t end) {
    for (; begin < std::min(end, excerpt.size()); ++begin) excerpt[begin] = '*';
  };
  const Letters letters(text.substr(0, kMaxSearched));
  for (const std::string& secret : secrets) {
    if (secret.size() < kMinSecret) continue;
    for (const std::size_t at : occurrences_of(secret, text)) mask(at, at + secret.size());
    for (const std::string& wanted : {Letters(secret).text, Letters(base64_encode(secret)).text})
      for (const std::size_t at : occurrences_of(wanted, letters.text))
        mask(letters.places[at].first, letters.places[at + wanted.size() - 1].second);
  }
}

// Slack, Telegram and others have their token in the path. A UUID is an id that the operator needs.
bool looks_like_token(std::string_view segment) {
  constexpr std::size_t kMinToken = 20;
  const bool is_uuid = segment.size() == 36 && segment[8] == '-' && segment[13] == '-';
  const auto is_unlike_words = [](char c) { return is_digit(c) || (c >= 'A' && c <= 'Z'); };
  return segment.size() >= kMinToken && !is_uuid && std::ranges::any_of(segment, is_unlike_words);
}

std::string masked_path(std::string_view path, const std::vector<std::string>& secrets) {
  std::string whole(path.substr(0, kMaxExcerpt)), shown;
  mask_secrets(whole, path, secrets);
  for (std::size_t begin = 1; begin <= whole.size();) {
    const std::string_view segment = path.substr(begin, path.find('/', begin) - begin);
    shown.append("/").append(looks_like_token(segment) ? "***"
                                                       : whole.substr(begin, segment.size()));
    begin += segment.size() + 1;
  }
  return shown;
}

// The body of a success is the data that was asked for, such as a token under any name.
std::string masked_body(const HttpRequest& request, std::string_view path,
                        const HttpResponse& response, std::vector<std::string> secrets) {
  if (response.status / 100 == 2 || response.body.empty()) return {};
  // Error pages repeat the path, and validation errors the fields of the request.
  for (const auto range : std::views::split(path, '/'))
    if (const std::string_view segment(range.begin(), range.end()); looks_like_token(segment))
      secrets.emplace_back(segment);
  for (const auto value : credential_fields(std::string_view(request.body).substr(0, kMaxSearched)))
    secrets.emplace_back(value);
  // A service can also issue a token that the request did not have.
  std::string excerpt = response.body.substr(0, kMaxExcerpt);
  for (const std::string_view value : credential_fields(excerpt))
    for (char& c : std::span(excerpt.begin() + (value.data() - excerpt.data()), value.size()))
      if (c != '"') c = '*';
  std::string_view rest = std::string_view(response.body).substr(0, kMaxSearched);
  for (auto found = find_credential(rest); !found.empty(); found = find_credential(rest)) {
    secrets.emplace_back(found);
    rest = {found.end(), rest.end()};
  }
  mask_secrets(excerpt, response.body, secrets);
  return excerpt;
}

}  // namespace

std::string label_of(const HttpRequest& request) {
  const auto url = http::Url::parse(request.url);
  return url ? request.method + " " + url->server() : request.method;
}

internal::HttpDetails details_of(const HttpRequest& request, const HttpResponse& response) {
  const auto url = http::Url::parse(request.url);
  if (!url || !std::ranges::all_of(request.method, http::is_visible_ascii)) return {};
  const std::vector<std::string> secrets = secrets_of(*url, request.headers);
  return {request.method + " " + url->server() + masked_path(url->path, secrets), response.status,
          masked_body(request, url->path, response, secrets)};
}

}  // namespace goakt::http_client
