#include "goakt/server/common/gateway/query_parameters.h"

#include "goakt/server/common/query.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace goakt::server {

namespace {

bool is_query_option(std::string_view name, QuerySyntax syntax) {
  return name == "order" || name == "limit" || name == "count" || name == "states" ||
         name == syntax.cursor;
}

// Unlike query_flag(), it refuses other values: count=3 is probably meant as a condition.
OrProblem<bool> strict_flag(const Request& request, std::string_view name) {
  if (query_flag(request, name)) return true;
  const std::string_view value = request.query_value(name);
  if (value.empty() || value == "false" || value == "0") return false;
  return problem(Problem::invalid_argument,
                 std::string(name) + " must be true or false, not \"" + std::string(value) + "\"");
}

// `name` is FIELD, or FIELD with a suffix.
OrProblem<void> add_condition(Query& query, std::string_view name, const std::string& value) {
  const auto field_before = [name](std::string_view suffix) {
    return name.substr(0, name.size() - suffix.size());
  };
  if (name.ends_with(kUnsetSuffix)) {
    if (!value.empty() && value != "true")
      return problem(Problem::invalid_argument, std::string(name) + " can only be true");
    query.where(field_before(kUnsetSuffix), std::nullopt);
    return {};
  }
  for (const auto& [suffix, comparison] : kComparisonSuffixes) {
    if (!name.ends_with(suffix)) continue;
    query.where(field_before(suffix), comparison, value);
    return {};
  }
  query.where(name, value);
  return {};
}

OrProblem<void> read_query_options(const Request& request, QuerySyntax syntax,
                                   QueryParameters& read) {
  const auto counts = strict_flag(request, "count");
  if (!counts) return problem(counts.error());
  const auto with_states = strict_flag(request, "states");
  if (!with_states) return problem(with_states.error());
  const auto limit =
      query_number(request, "limit", 0, 1, static_cast<std::int64_t>(Query::kMaxLimit));
  if (!limit) return problem(limit.error());
  const std::string_view order = request.query_value("order");
  const std::string_view cursor = request.query_value(syntax.cursor);
  const bool has_stray_cursor = !cursor.empty() && !syntax.counts_in_pages;
  if (*counts && (*with_states || *limit != 0 || !order.empty() || has_stray_cursor))
    return problem(Problem::invalid_argument, "count cannot be used with states, limit, order or " +
                                                  std::string(syntax.cursor));

  read.counts = *counts;
  read.query.with_states(*with_states).after(cursor);
  if (*limit != 0) read.query.limit(static_cast<std::size_t>(*limit));
  if (order.starts_with('-'))
    read.query.order_by(order.substr(1), SortOrder::descending);
  else
    read.query.order_by(order);
  return {};
}

}  // namespace

OrProblem<QueryParameters> read_query_parameters(const Request& request, QuerySyntax syntax) {
  if (!request.repeated_parameter.empty())
    return problem(ProblemDetails(Problem::invalid_argument,
                                  "the parameter " + request.repeated_parameter + " is given twice")
                       .with_hint("to find one of several values, make a query for each"));
  QueryParameters read;
  if (auto options = read_query_options(request, syntax, read); !options)
    return problem(std::move(options).error());
  for (const auto& [name, value] : request.query) {
    if (is_query_option(name, syntax) || !name.starts_with(syntax.condition_prefix)) continue;
    const auto condition = std::string_view(name).substr(syntax.condition_prefix.size());
    if (auto added = add_condition(read.query, condition, value); !added)
      return problem(std::move(added).error());
  }
  return read;
}

std::string equality_parameter(std::string_view path) {
  const auto ends_path = [path](const auto& entry) { return path.ends_with(entry.first); };
  const bool is_taken = is_query_option(path, kApiQuerySyntax) || path == "access_token" ||
                        path.ends_with(kUnsetSuffix) ||
                        std::ranges::any_of(kComparisonSuffixes, ends_path);
  return std::string(path).append(is_taken ? ".eq" : "");
}

}  // namespace goakt::server
