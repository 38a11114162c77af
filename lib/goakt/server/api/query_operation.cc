#include "goakt/server/api/query_operation.h"

#include "goakt/server/common/gateway/query_parameters.h"

#include <google/protobuf/descriptor.h>

#include <string_view>
#include <utility>

namespace goakt::api {

namespace {

constexpr std::string_view kQueryOperation = R"json({
"description": "A grain must meet all conditions. Only one field can have a range, and it orders the result.",
"parameters": [
  {"name": "limit", "in": "query", "description": "100 by default.", "schema": {"type": "integer", "minimum": 1, "maximum": 1000}},
  {"name": "after", "in": "query", "description": "The value of next in the previous page of the same query.", "schema": {"type": "string"}},
  {"name": "states", "in": "query", "description": "Adds version, type and state to each item.", "schema": {"type": "boolean"}},
  {"name": "count", "in": "query", "description": "Returns the number of grains instead of a page. Not with limit, after, states or order.", "schema": {"type": "boolean"}}],
"responses": {
  "400": {"$ref": "#/components/responses/400"}, "401": {"$ref": "#/components/responses/401"},
  "403": {"$ref": "#/components/responses/403"}, "404": {"$ref": "#/components/responses/404"},
  "429": {"$ref": "#/components/responses/429"}, "503": {"$ref": "#/components/responses/503"},
  "200": {"description": "A page, or a count."}}
})json";

constexpr std::string_view kQueryResult = R"json({
"type": "object", "additionalProperties": true, "properties": {
"items": {"type": "array", "items": {"type": "object", "required": ["name"], "additionalProperties": true, "properties": {
  "name": {"type": "string"},
  "version": {"type": "integer", "format": "int64", "description": "Grows with each change of the state."},
  "type": {"type": "string", "description": "The protobuf type of the state."}}}},
"next": {"type": "string", "description": "The value of after for the next page. The last page has none."},
"count": {"type": "integer", "format": "int64"}}
})json";

Json url_parameter(std::string name, Json schema) {
  return Json().set("name", std::move(name)).set("in", "query").set("schema", std::move(schema));
}

void add_conditions(Json& parameters, const IndexedField& indexed, JsonSchemas& schemas) {
  using Field = google::protobuf::FieldDescriptor;
  const Field& field = *indexed.field;
  const Json value = schemas.of_parameter(field);
  Json equality =
      url_parameter(server::equality_parameter(indexed.path),
                    field.is_repeated() ? Json().set("type", "array").set("items", value) : value);
  add_description(equality, schemas.comment_of(field));
  if (field.is_repeated()) add_description(equality, "The list must have each of these values.");
  parameters.push_back(std::move(equality));
  for (const auto& [suffix, comparison] : server::kComparisonSuffixes)
    if (comparison != Comparison::eq && field.type() != Field::TYPE_BOOL)
      parameters.push_back(url_parameter(indexed.path + std::string(suffix), value));
  const bool is_nested = indexed.path.find('.') != std::string::npos;
  if (field.has_presence() || field.is_repeated() || is_nested)
    parameters.push_back(url_parameter(indexed.path + std::string(server::kUnsetSuffix),
                                       Json().set("type", "boolean")));
}

}  // namespace

Json query_operation(const std::string& kind, std::span<const IndexedField> fields, Json state,
                     JsonSchemas& schemas) {
  Json operation = json_constant(kQueryOperation);
  operation.set("operationId", "query_" + kind);
  operation.set("summary", "Finds grains of the kind " + kind + " by the fields of their states.");
  operation["tags"].push_back(kind);
  // Otherwise, openapi-generator gives a method in Java dozens of positional parameters.
  operation.set("x-group-parameters", true);

  Json orders;
  for (const IndexedField& indexed : fields) {
    add_conditions(operation["parameters"], indexed, schemas);
    orders.push_back(indexed.path);
    orders.push_back("-" + indexed.path);
  }
  // No enum, because generators make one identifier of "a" and "-a".
  Json order = url_parameter("order", Json().set("type", "string").set("examples", orders));
  order.set("description", "An indexed field. A leading minus reverses the order.");
  operation["parameters"].push_back(std::move(order));

  Json result = json_constant(kQueryResult);
  result["properties"]["items"]["items"]["properties"].set("state", std::move(state));
  operation["responses"]["200"]["content"]["application/json"].set("schema", std::move(result));
  return operation;
}

}  // namespace goakt::api
