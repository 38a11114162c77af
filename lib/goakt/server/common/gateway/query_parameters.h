#pragma once

#include "goakt/actor/query.h"
#include "goakt/durable/query/query_access.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <span>
#include <string>
#include <string_view>
#include <utility>

// A query for durable grains as the parameters of a URL:
//
//   status=BOOKED&departure.gte=2027-03-01T00:00:00Z&order=-departure&limit=100&states=true
//
// A list can have several conditions, as in tags=red&tags=big, and bytes are in base64. The runtime
// checks the fields, the other values and the cursor.
namespace goakt::server {

// What may follow the name of a field. A name alone means equality.
inline constexpr std::pair<std::string_view, Comparison> kComparisonSuffixes[] = {
    {".eq", Comparison::eq},
    {".gt", Comparison::gt},
    {".gte", Comparison::gte},
    {".lt", Comparison::lt},
    {".lte", Comparison::lte}};
inline constexpr std::string_view kUnsetSuffix = ".unset";

// The names of the URL parameters of an index query, which differ between the admin API and the API
// for applications.
struct QuerySyntax {
  // With an empty prefix, every parameter that has no other meaning is a condition.
  std::string_view condition_prefix;
  std::string_view cursor;
  bool counts_in_pages = false;
};

inline constexpr QuerySyntax kApiQuerySyntax{"", "after"};
// All routes of the admin API share further parameters, such as `node` and `fields`.
inline constexpr QuerySyntax kAdminQuerySyntax{"where.", "page", true};

struct QueryParameters {
  Query query = {};
  bool counts = false;  // instead of a page

  bool with_states() const { return query.clauses().with_states; }
};

// `fields` are those of the kind. Never blocks. Problem: invalid_argument.
OrProblem<QueryParameters> read_query_parameters(const Request& request, QuerySyntax syntax,
                                                 std::span<const IndexedField> fields);

// Returns the parameter that compares a field for equality on the port for applications. It has
// the suffix only if the path alone would mean something else.
std::string equality_parameter(std::string_view path);

}  // namespace goakt::server
