#include "goakt/durable/storage/postgres/internal/targets.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <cstddef>
#include <libpq-fe.h>
#include <memory>
#include <string_view>

namespace goakt::storage::postgres {

namespace {

bool is_postgres_url(std::string_view text) {
  return text.starts_with("postgresql://") || text.starts_with("postgres://");
}

// A password with "@" or "/" ends early, and libpq takes its parts for the host, the port or the
// database, which it names in errors.
bool has_misplaced_password(std::string_view url) {
  if (!is_postgres_url(url)) return false;
  url.remove_prefix(url.find("//") + 2);
  const std::size_t end = url.find_first_of("@/");
  if (end == std::string_view::npos) return false;
  // In "host?password=a@b", libpq takes "b" for the host.
  if (url.substr(0, end).find("password=") != std::string_view::npos && url[end] == '@')
    return true;
  url.remove_prefix(end + 1);
  return url.substr(0, url.find('?')).find('@') != std::string_view::npos;
}

// After a wrong separator, as in "host=a;password=b", or too much encoding, the password is part of
// another option, whose value libpq or the server names in errors.
bool has_absorbed_password(const std::string& keyword, const std::string& value) {
  if (keyword.ends_with("password") || keyword == "options") return false;
  const bool is_host_name = keyword == "host" && value.find('/') == std::string::npos;
  const std::size_t at = value.find('@');
  return !find_credential(value).empty() ||
         (is_host_name && at != std::string::npos && value.find(':') < at);
}

// Returns true if the word names an option, and cannot be a piece of a badly escaped password. Such
// pieces precede the last "@" or follow the option "password".
bool is_option_outside_password(std::string_view url, const std::string& word) {
  std::string decoded;
  if (percent_decode(url, decoded)) url = decoded;
  const auto is_of_name = [](char c) { return is_letter_or_digit(c) || c == '_' || c == '-'; };
  const std::size_t at = url.rfind('@');
  const std::size_t place = url.find(word + "=", at == std::string_view::npos ? 0 : at);
  return std::ranges::all_of(word, is_of_name) &&
         place < url.find(is_postgres_url(url) ? "password=" : "password");
}

// libpq quotes the input that it refuses, which may contain quotes itself. So everything from the
// first quote to the last is hidden, apart from the punctuation that libpq has expected.
std::string without_password(std::string reason, std::string_view url) {
  if (reason.ends_with('\n')) reason.pop_back();
  // A translation of libpq may use other quotes.
  if (std::ranges::any_of(reason.substr(0, reason.find('"')),
                          [](unsigned char c) { return c > 127; }))
    return "libpq cannot parse it";
  std::size_t open = reason.find('"');
  for (const std::string_view phrase : {R"(missing "=")", R"(separator "=")", R"(matching "]")"})
    if (const std::size_t place = reason.find(phrase); place < open)
      open = reason.find('"', place + phrase.size());
  if (open == std::string::npos) return reason;
  const std::size_t size = reason.rfind('"') - open - 1;
  if (is_option_outside_password(url, reason.substr(open + 1, size))) return reason;
  return reason.replace(open + 1, size, "...") + " (hidden, because it may contain the password)";
}

std::vector<std::string> split_list(const Target& options, const char* keyword) {
  std::vector<std::string> items;
  const auto found = options.find(keyword);
  if (found == options.end() || found->second.empty()) return items;
  items.emplace_back();
  for (const char c : found->second) {
    if (c == ',')
      items.emplace_back();
    else
      items.back() += c;
  }
  return items;
}

tl::unexpected<Error> invalid_url(const std::string& reason) {
  return fail(ErrorCode::state_unavailable, "the connection string of PostgreSQL " + reason);
}

}  // namespace

Result<std::vector<Target>> parse_targets(const std::string& url,
                                          const std::function<Status(Target&)>& complete) {
  if (has_misplaced_password(url))
    return invalid_url("is malformed; in a URL, special characters must be percent-encoded");
  char* reason = nullptr;
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parsed(
      PQconninfoParse(url.c_str(), &reason), &PQconninfoFree);
  const std::unique_ptr<char, decltype(&PQfreemem)> owner(reason, &PQfreemem);
  if (!parsed)
    return invalid_url("is malformed: " +
                       without_password(reason != nullptr ? reason : "out of memory", url));
  Target options{{"fallback_application_name", "goakt"}};
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option)
    if (option->val != nullptr) options[option->keyword] = option->val;
  for (const auto& [keyword, value] : options)
    if (has_absorbed_password(keyword, value))
      return invalid_url("is malformed: the value of " + keyword + " contains a password");
  if (complete) GOAKT_CHECK(complete(options));

  const auto hosts = split_list(options, "host");
  const auto addresses = split_list(options, "hostaddr");
  const auto ports = split_list(options, "port");
  for (const std::string& port : ports)
    if (!std::ranges::all_of(port, is_digit)) return invalid_url("has a port that is not a number");
  const std::size_t count = std::max(hosts.size(), addresses.size());
  if (count <= 1) return std::vector{options};
  if ((!hosts.empty() && hosts.size() != count) ||
      (!addresses.empty() && addresses.size() != count) ||
      (ports.size() > 1 && ports.size() != count))
    return invalid_url("has different numbers of hosts, addresses and ports");

  std::vector<Target> targets(count, options);
  for (std::size_t i = 0; i < count; ++i) {
    if (!hosts.empty()) targets[i]["host"] = hosts[i];
    if (!addresses.empty()) targets[i]["hostaddr"] = addresses[i];
    if (ports.size() > 1) targets[i]["port"] = ports[i];
  }
  return targets;
}

}  // namespace goakt::storage::postgres
