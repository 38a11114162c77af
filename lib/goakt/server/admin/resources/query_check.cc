#include "goakt/server/admin/resources/query_check.h"

#include "goakt/base/formats/field_names.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"
#include "goakt/config/values.h"
#include "goakt/server/admin/resources/openapi.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

namespace goakt::admin {

namespace {

// "running, suspended or stopping"
std::string alternatives(const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values)
    text.append(text.empty() ? "" : &value == &values.back() ? " or " : ", ").append(value);
  return text;
}

bool is_allowed(std::string_view value, const std::vector<std::string>& values) {
  const bool is_flag = values.front() == "true";
  return std::find(values.begin(), values.end(), value) != values.end() ||
         (is_flag && (value == "1" || value == "0"));
}

std::optional<ProblemDetails> check_value(std::string_view value, const QueryWords& words) {
  if (is_allowed(value, words.values)) return std::nullopt;
  ProblemDetails details = ProblemDetails::invalid(
      words.name, "must be " + alternatives(words.values) + ", not \"" + std::string(value) + "\"");
  const std::string near = nearest(std::string(value), words.values);
  if (near.empty()) return details;
  return std::move(details).with_hint("did you mean " + near + "?");
}

// Routes take an empty parameter for an omitted one, and read only the first of several. With these
// parameters, the request would then apply to other objects than its sender meant.
std::optional<ProblemDetails> check_selectors(const Request& request) {
  constexpr std::string_view kSelectors[] = {
      "actor", "appVersion", "dc",    "filter", "from",  "grep",   "impl",   "kind",
      "level", "logger",     "names", "node",   "nodes", "parent", "prefix", "reason",
      "role",  "root",       "since", "source", "state", "target", "to",     "type"};
  for (const auto& [key, value] : request.query) {
    const std::string name = key.substr(0, key.find(Request::kRepetitionMark));
    if (std::ranges::count(kSelectors, name) == 0) continue;
    if (value.empty())
      return ProblemDetails::invalid(name, "must not be empty")
          .with_hint("give it a value, or omit the parameter");
    if (value != request.query_value(name)) return ProblemDetails::invalid(name, "is given twice");
  }
  return std::nullopt;
}

// A change that ignored a misspelt parameter would do something else than its sender meant. Only
// the node that the client has reached checks this, so that other releases can forward any request.
std::optional<ProblemDetails> check_names_of_change(const Request& request) {
  // Clients may add these to every request. They affect at most the response.
  constexpr std::string_view kHarmless[] = {"consistency", "fields", "follow", "maxAge"};
  if (request.is_safe() || request.is_forwarded || request.is_relayed) return std::nullopt;
  for (const auto& [key, value] : request.query) {
    const std::string name = key.substr(0, key.find(Request::kRepetitionMark));
    if (std::ranges::count(kChangeParameters, name) != 0 ||
        std::ranges::count(kHarmless, name) != 0)
      continue;
    // The name is not quoted, because it may be a token, and problems are logged.
    const std::vector<std::string> known(std::begin(kChangeParameters),
                                         std::end(kChangeParameters));
    const std::string near = nearest(name, known);
    return ProblemDetails(Problem::invalid_argument, "the query has an unknown parameter")
        .with_hint("did you mean " + (near.empty() ? alternatives(known) : near) + "?");
  }
  return std::nullopt;
}

std::optional<ProblemDetails> check_selected_fields(const Request& request) {
  // Each of them is looked up in every item of a list.
  constexpr std::ptrdiff_t kMaxSelectedFields = 64;
  const std::string_view selected = request.query_value("fields");
  if (selected.empty()) return std::nullopt;
  if (std::ranges::count(selected, ',') >= kMaxSelectedFields)
    return ProblemDetails(
        Problem::invalid_argument,
        "fields must have at most " + std::to_string(kMaxSelectedFields) + " paths");
  const auto described = response_fields().find(request.route->path);
  if (request.route->method != "GET" || described == response_fields().end()) return std::nullopt;
  const FieldNames known(described->second);
  for (const std::string& path : split_list(selected))
    if (!known.contains(path))
      return ProblemDetails(Problem::invalid_argument,
                            "fields: \"" + path + "\" is not a field of this resource")
          .with_hint(known.suggest(path));
  return std::nullopt;
}

}  // namespace

std::optional<ProblemDetails> check_query_words(const Request& request) {
  if (request.route == nullptr) return std::nullopt;
  if (auto details = check_selectors(request)) return details;
  if (auto details = check_names_of_change(request)) return details;
  if (auto details = check_selected_fields(request)) return details;
  const auto known = query_words().find(request.route->method + " " + request.route->path);
  if (known == query_words().end()) return std::nullopt;
  for (const QueryWords& words : known->second) {
    std::string_view rest = request.query_value(words.name);
    while (!rest.empty()) {
      const std::string_view value =
          words.is_list ? pop_item(rest) : std::exchange(rest, std::string_view());
      if (auto details = check_value(value, words)) return details;
    }
  }
  return std::nullopt;
}

}  // namespace goakt::admin
