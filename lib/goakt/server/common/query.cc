#include "goakt/server/common/query.h"

#include "goakt/base/formats/percent_encoding.h"

#include <algorithm>
#include <charconv>
#include <string>

namespace goakt::server {

namespace {

// `unit` is for the problem.
OrProblem<std::int64_t> number_in_range(std::string_view name, std::string_view text,
                                        std::int64_t min, std::int64_t max, std::string_view unit) {
  if (const auto number = parse_integer(text); number && *number >= min && *number <= max)
    return *number;
  return problem(ProblemDetails::invalid({FieldError::out_of_range(name, min, max, unit)}));
}

}  // namespace

void add_query(std::string_view text, Request& request) {
  const auto decoded = [](std::string_view part) {
    std::string spaced(part);
    std::replace(spaced.begin(), spaced.end(), '+', ' ');
    std::string out;
    return percent_decode(spaced, out) ? out : spaced;
  };
  while (!text.empty()) {
    const auto end = text.find('&');
    const std::string_view pair = text.substr(0, end);
    const auto equals = pair.find('=');
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (pair.empty()) continue;
    std::string name = decoded(pair.substr(0, equals));
    if (request.query.contains(name))
      name += Request::kRepetitionMark + std::to_string(request.query.size());
    request.query.emplace(std::move(name),
                          equals == std::string_view::npos ? "" : decoded(pair.substr(equals + 1)));
  }
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
  std::int64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ec != std::errc() || parsed.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

OrProblem<std::int64_t> query_number(const Request& request, std::string_view key,
                                     std::int64_t otherwise, std::int64_t min, std::int64_t max) {
  const std::string_view text = request.query_value(key);
  return text.empty() ? otherwise : number_in_range(key, text, min, max, "");
}

OrProblem<std::int64_t> header_milliseconds(const Request& request, std::string_view name,
                                            std::int64_t otherwise, std::int64_t min,
                                            std::int64_t max) {
  const std::string_view text = request.header(name);
  return text.empty() ? otherwise : number_in_range(name, text, min, max, " (milliseconds)");
}

bool query_flag(const Request& request, std::string_view key) {
  const std::string_view text = request.query_value(key);
  return text == "true" || text == "1" || (text.empty() && request.has_query(key));
}

}  // namespace goakt::server
