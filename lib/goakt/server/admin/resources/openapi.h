#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::admin {

// The text of docs/openapi.yaml, embedded by scripts/embed_openapi.py.
std::string_view openapi_text();
// The schemas of the description as JSON text by name, for tools that do not read YAML.
const std::map<std::string, std::string, std::less<>>& schemas();

// Describes a query parameter that accepts only a fixed set of values, for the OpenAPI document of
// the admin API.
struct QueryWords {
  std::string name;
  std::vector<std::string> values;
  bool is_list = false;  // takes several values, joined by commas
};

// These parameters of each route that has any, by method and path: "GET /v1/actors".
const std::map<std::string, std::vector<QueryWords>, std::less<>>& query_words();

// The paths for FieldNames of each JSON document that a GET returns, by the path of its route.
const std::map<std::string_view, std::string_view>& response_fields();

}  // namespace goakt::admin
