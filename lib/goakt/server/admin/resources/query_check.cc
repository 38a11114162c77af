#include "goakt/server/admin/resources/query_check.h"

#include "goakt/base/text.h"
#include "goakt/server/admin/resources/openapi.h"

#include <algorithm>
#include <string_view>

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
  ProblemDetails details(Problem::invalid_argument, words.name + " must be " +
                                                        alternatives(words.values) + ", not \"" +
                                                        std::string(value) + "\"");
  const std::string near = nearest(std::string(value), words.values);
  if (near.empty()) return details;
  return std::move(details).with_hint("did you mean " + near + "?");
}

}  // namespace

std::optional<ProblemDetails> check_query_words(const Request& request) {
  if (request.route == nullptr) return std::nullopt;
  const auto known = query_words().find(request.route->method + " " + request.route->path);
  if (known == query_words().end()) return std::nullopt;
  for (const QueryWords& words : known->second) {
    std::string_view rest = request.query_value(words.name);
    while (!rest.empty()) {
      const auto comma = words.is_list ? rest.find(',') : std::string_view::npos;
      if (auto details = check_value(rest.substr(0, comma), words)) return details;
      rest.remove_prefix(comma == std::string_view::npos ? rest.size() : comma + 1);
    }
  }
  return std::nullopt;
}

}  // namespace goakt::admin
