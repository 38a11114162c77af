#include "goakt/server/api/openapi.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/durable/catalog/recorded_types.h"
#include "goakt/durable/durable.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/api/guard.h"
#include "goakt/server/api/json_schema.h"
#include "goakt/server/api/query_operation.h"
#include "goakt/server/api/webhook_operation.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::api {

namespace {

// The parts that do not depend on the kinds. Names of schemas with a dot are left to protobuf.
constexpr std::string_view kDocument = R"json({
"openapi": "3.1.0",
"info": {
  "title": "goaktd",
  "description": "Calls grains and actors through any node. Each call also accepts a protobuf body, with Content-Type: application/x-protobuf; type=TYPE, and then has a protobuf response."},
"security": [{"token": []}, {}],
"paths": {
  "/livez": {"get": {"operationId": "live", "tags": ["health"], "security": [],
    "summary": "Succeeds unless the node must be restarted.",
    "responses": {"200": {"$ref": "#/components/responses/Healthy"}, "503": {"$ref": "#/components/responses/503"}}}},
  "/readyz": {"get": {"operationId": "ready", "tags": ["health"], "security": [],
    "summary": "Succeeds if the node should get calls.",
    "responses": {"200": {"$ref": "#/components/responses/Healthy"}, "503": {"$ref": "#/components/responses/503"}}}},
  "/v1/state/events": {"get": {"operationId": "read_events", "tags": ["feed"],
    "summary": "Reads the events that durable grains have recorded, oldest first.",
    "parameters": [
      {"name": "actor", "in": "query", "description": "KIND/NAME of a grain. Reads its history instead of the feed.", "schema": {"type": "string"}},
      {"name": "kind", "in": "query", "description": "Only the events of these kinds, separated by commas.", "schema": {"type": "string"}},
      {"name": "after", "in": "query", "description": "The cursor of the last event that the reader has. Without it, the oldest events are returned.", "schema": {"type": "string"}},
      {"name": "last", "in": "query", "description": "Without a cursor, begins this many events before the end.", "schema": {"type": "integer", "format": "int64", "minimum": 0}},
      {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}},
      {"name": "follow", "in": "query", "description": "Sends all events, and those recorded later, as lines of application/x-ndjson.", "schema": {"type": "boolean"}},
      {"name": "maxAge", "in": "query", "description": "Ends the stream after this time, such as 10m.", "schema": {"type": "string"}},
      {"name": "Last-Event-ID", "in": "header", "description": "A cursor that replaces after.", "schema": {"type": "string"}}],
    "responses": {
      "200": {"description": "A page of events, or a stream.", "content": {
        "application/json": {"schema": {"$ref": "#/components/schemas/EventPage"}}, "application/x-ndjson": {}, "text/event-stream": {}}},
      "400": {"$ref": "#/components/responses/400"}, "401": {"$ref": "#/components/responses/401"},
      "403": {"$ref": "#/components/responses/403"}, "404": {"$ref": "#/components/responses/404"},
      "410": {"$ref": "#/components/responses/410"},
      "429": {"$ref": "#/components/responses/429"}, "501": {"$ref": "#/components/responses/501"},
      "503": {"$ref": "#/components/responses/503"}}}}},
"components": {
  "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
  "parameters": {
    "Kind": {"name": "kind", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[A-Za-z0-9._-]+$"}},
    "Name": {"name": "name", "in": "path", "required": true, "schema": {"type": "string", "minLength": 1, "maxLength": 255}},
    "Key": {"name": "Idempotency-Key", "in": "header", "description": "A durable receiver applies the calls of one caller with the same key at most once. Other receivers refuse a key.", "schema": {"type": "string", "maxLength": 128}},
    "Age": {"name": "Idempotency-Age", "in": "header", "description": "Milliseconds since the first attempt whose outcome is unknown. The call is refused if the receiver does not keep keys for that long.", "schema": {"type": "integer", "format": "int64", "minimum": 0, "maximum": 4294967295}},
    "Timeout": {"name": "Request-Timeout", "in": "header", "description": "Milliseconds after which the call ends with status 504.", "schema": {"type": "integer", "minimum": 1, "maximum": 60000}}},
  "headers": {
    "Replayed": {"description": "The response repeats that of an earlier call with the same Idempotency-Key.", "schema": {"type": "boolean"}}},
  "responses": {
    "Healthy": {"description": "The check has succeeded.", "content": {"text/plain": {"schema": {"type": "string"}}}}},
  "schemas": {
    "TypedMessage": {"type": "object", "required": ["type"], "additionalProperties": true, "properties": {
      "type": {"type": "string", "description": "The full name of a protobuf message."},
      "message": {"description": "The message in protobuf's JSON form."}}},
    "Event": {"type": "object", "required": ["cursor", "id", "time", "actor", "number", "messageType", "message"], "additionalProperties": true, "properties": {
      "kind": {"type": "string", "description": "StoredEvent"},
      "cursor": {"type": "string", "description": "The value of after that continues behind this event."},
      "id": {"type": "string", "description": "Identifies the event, in the feed and in its history."},
      "number": {"type": "integer", "format": "int64", "description": "Increases within its grain."},
      "time": {"type": "string", "format": "date-time"},
      "actor": {"type": "string", "description": "KIND/NAME"},
      "messageType": {"type": "string", "description": "The name of the schema of message."}, "message": {}}},
    "EventPage": {"type": "object", "required": ["items", "next", "hasMore"], "additionalProperties": true, "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/Event"}},
      "next": {"type": "string", "description": "The value of after for the next page."},
      "hasMore": {"type": "boolean", "description": "False if the reader has reached the end."}}},
    "Problem": {"type": "object", "required": ["status", "code", "detail", "retryable"], "additionalProperties": true, "properties": {
      "type": {"type": "string"}, "title": {"type": "string"}, "status": {"type": "integer"},
      "detail": {"type": "string"}, "instance": {"type": "string"}, "code": {"type": "string"},
      "requestId": {"type": "string"}, "hint": {"type": "string"},
      "retryable": {"type": "boolean", "description": "The error may be temporary. After 424 and 504, retry only with the same Idempotency-Key."},
      "errorType": {"type": "string", "description": "The type of the error with which a handler has rejected the message."}}}}}
})json";

struct ProblemStatus {
  std::string_view status;
  bool of_calls;
  std::string_view description;
};

constexpr ProblemStatus kProblemStatuses[] = {
    {"400", true, "The request is invalid."},
    {"401", true, "Credentials are missing or invalid."},
    {"403", true, "The caller may not do this."},
    {"404", true, "There is no such kind or actor."},
    {"409", true, "The actor is suspended or quarantined."},
    {"410", false, "The events after this cursor have expired, or its event is not in the store."},
    {"413", true, "The body is too large."},
    {"414", true, "The path is too long."},
    {"415", true, "The body is neither JSON nor protobuf."},
    {"422", true, "The key was used for another message, or the retry is too late."},
    {"424", true, "The receiver has rejected the message, or has failed."},
    {"429", true, "Not applied, because of overload. Retry later."},
    {"431", true, "The headers are too long."},
    {"501", false, "This node has no database."},
    {"503", true, "Not applied. Retry, on any node."},
    {"504", true, "The outcome is unknown. Retry only with the same Idempotency-Key."},
};

Json component(std::string_view section, std::string_view name) {
  return Json().set("$ref", std::string("#/components/").append(section).append("/").append(name));
}

Json content_of(std::string_view media_type, Json schema) {
  return Json().set(media_type, Json().set("schema", std::move(schema)));
}

// A route for calls.
struct CallOperation {
  std::string id;
  std::string tag;
  std::string summary;
  Json message;               // the schema
  std::optional<Json> reply;  // the same, if there can be one
  bool may_lack_reply;
  bool is_streamed = false;  // `reply` is then the schema of an element
  std::string description = {};
};

void add_call(Json& paths, const std::string& path, CallOperation call) {
  Json parameters;
  if (path.find("{kind}") != std::string::npos)
    parameters.push_back(component("parameters", "Kind"));
  for (const char* name : {"Name", "Key", "Age", "Timeout"})
    parameters.push_back(component("parameters", name));
  Json responses;
  if (call.reply && call.is_streamed)
    responses["200"]
        .set("description",
             "Server-sent events. The data of each is an element of the reply. The last one has "
             "the type end, and says whether the stream is complete.")
        .set("content", content_of("text/event-stream", *std::move(call.reply)));
  else if (call.reply)
    responses["200"]
        .set("description", "The reply.")
        .set("content", content_of("application/json", *std::move(call.reply)));
  if (call.may_lack_reply) responses["204"].set("description", "The message was handled.");
  for (Json::Member& success : responses.members())
    success.value["headers"].set("Idempotency-Replayed", component("headers", "Replayed"));
  for (const ProblemStatus& problem : kProblemStatuses)
    if (problem.of_calls) responses.set(problem.status, component("responses", problem.status));
  Json& operation = paths[path]["post"];
  operation.set("operationId", std::move(call.id)).set("summary", std::move(call.summary));
  add_description(operation, call.description);
  operation["tags"].push_back(std::move(call.tag));
  operation.set("parameters", std::move(parameters));
  operation["requestBody"]
      .set("required", true)
      .set("content", content_of("application/json", std::move(call.message)));
  operation.set("responses", std::move(responses));
}

void add_untyped_calls(Json& paths, const std::string& receiver, const std::string& path) {
  const Json message = component("schemas", "TypedMessage");
  add_call(
      paths, path + "/ask",
      {"ask_" + receiver, receiver + "s",
       "Sends a message, and returns its reply. A streamed reply is sent as server-sent events.",
       message, message, true});
  add_call(paths, path + "/messages",
           {"send_to_" + receiver, receiver + "s",
            "Sends a message, and responds when it is handled and committed.", message,
            std::nullopt, true});
}

// It is the operation of the feed, whose filters the path replaces.
void add_grain_events(Json& paths) {
  Json operation = paths["/v1/state/events"]["get"];
  Json parameters, tags;
  for (const char* name : {"Kind", "Name"}) parameters.push_back(component("parameters", name));
  for (const Json& parameter : operation["parameters"].items())
    if (parameter.text("name") != "actor" && parameter.text("name") != "kind")
      parameters.push_back(parameter);
  tags.push_back("grains");
  operation.set("operationId", "read_grain_events").set("tags", std::move(tags));
  operation.set("summary",
                "Pushes the events of one durable grain. With limit, it returns one page.");
  operation.set("parameters", std::move(parameters));
  paths["/v1/grains/{kind}/{name}/events"].set("get", std::move(operation));
}

// Returns nothing unless the type is a protobuf message.
std::optional<Json> schema_of(const MessageType* type, const schema::MessageTypes& types,
                              JsonSchemas& schemas) {
  const auto* const known = type != nullptr ? types.find(type->name) : nullptr;
  return known != nullptr ? std::optional(schemas.of(*known)) : std::nullopt;
}

std::string without_package(const MessageType& type) {
  return type.name.substr(type.name.rfind('.') + 1);
}

bool is_exposed(const Kind& kind, const MessageType& type) {
  return goakt::internal::check_exposed(kind.exposure, type.name).has_value();
}

void add_typed_calls(Json& paths, const Kind& kind, const schema::MessageTypes& types,
                     JsonSchemas& schemas) {
  const auto& handlers = kind.grain->make().behaviour->entries;
  for (const Behaviour::Entry& handler : handlers) {
    if (!is_exposed(kind, *handler.type)) continue;
    auto message = schema_of(handler.type, types, schemas);
    if (!message) continue;
    const std::string& type = handler.type->name;
    const std::string name = without_package(*handler.type);
    const bool is_unique = std::ranges::count_if(handlers, [&](const Behaviour::Entry& other) {
                             return without_package(*other.type) == name;
                           }) == 1;
    auto reply = schema_of(handler.reply, types, schemas);
    // A handler that declares no reply can still send any through its context.
    const bool is_declared = reply.has_value();
    add_call(
        paths, "/v1/grains/" + kind.name + "/{name}/ask/" + type,
        {kind.name + "_" + (is_unique ? name : type), kind.name,
         "Sends " + type + " to a grain of the kind " + kind.name + ".", *std::move(message),
         is_declared ? *std::move(reply) : Json::object(), !is_declared && !handler.is_streamed,
         handler.is_streamed, schemas.comment_of(*types.find(type))});
  }
}

// The kind is open to the caller. See check_reader(), which needs the name of a grain.
bool may_read_events(const Caller& caller, const Kind& kind) {
  return kind.durable && goakt::internal::check_readable(kind.exposure).has_value() &&
         (!caller.is_user() || kind.exposure->authorize != nullptr);
}

// The message of an event has no schema, because a choice would refuse the types of later versions.
void add_typed_events(Json& paths, const Kind& kind, const schema::MessageTypes& types,
                      JsonSchemas& schemas) {
  std::string names;
  for (const MessageType* event : goakt::internal::event_types(*kind.durable->state))
    if (schema_of(event, types, schemas)) names.append("\n- `").append(event->name).append("`");
  if (names.empty()) return;
  Json operation = paths["/v1/state/events"]["get"];
  Json parameters, tags;
  parameters.push_back(component("parameters", "Name"));
  for (Json parameter : operation["parameters"].items()) {
    const std::string name = parameter.text("name");
    // Without a limit, the response would be a stream, which generated clients cannot read.
    if (name == "limit") parameter.set("required", true);
    if (name == "limit" || name == "after" || name == "last")
      parameters.push_back(std::move(parameter));
  }
  tags.push_back(kind.name);
  operation.set("operationId", "events_of_" + kind.name).set("tags", std::move(tags));
  operation.set("summary", "Reads the events of a grain of the kind " + kind.name + ".");
  operation.set("description", "This version records these types of messages:\n" + names);
  operation.set("parameters", std::move(parameters));
  operation["responses"]["200"]
      .set("description", "A page of events.")
      .set("content", content_of("application/json", component("schemas", "EventPage")));
  paths["/v1/grains/" + kind.name + "/{name}/events"].set("get", std::move(operation));
}

void add_query(Json& paths, const Kind& kind, const operations::LocalNode& node,
               const schema::MessageTypes& types, JsonSchemas& schemas) {
  const auto fields = indexed_fields(node.system(), kind.name);
  if (fields.empty()) return;
  Json state = schema_of(kind.durable->state, types, schemas).value_or(Json::object());
  paths["/v1/grains/" + kind.name].set(
      "get", query_operation(kind.name, fields, std::move(state), schemas));
}

}  // namespace

Json openapi_document(const operations::LocalNode& node, const schema::MessageTypes& types,
                      const server::Request& request) {
  const server::Grant grant{request.role, request.kinds};
  Json document = json_constant(kDocument);
  document["info"].set("version", GOAKT_VERSION);
  Json& paths = document["paths"];
  add_grain_events(paths);
  if (!request.identity.is_user()) add_webhooks(paths, node.kinds());
  add_untyped_calls(paths, "grain", "/v1/grains/{kind}/{name}");
  if (grant.kinds.empty()) add_untyped_calls(paths, "actor", "/v1/actors/{name}");
  JsonSchemas schemas(request.identity.is_user() ? JsonSchemas::Comments::withheld
                                                 : JsonSchemas::Comments::shown);
  for (const Kind* kind : node.kinds().all()) {
    if (!grant.allows(kind->name) || !goakt::internal::is_open_to(kind->exposure, request.identity))
      continue;
    if (kind->grain) add_typed_calls(paths, *kind, types, schemas);
    if (may_read_events(request.identity, *kind)) add_typed_events(paths, *kind, types, schemas);
    if (may_query(request.identity, kind)) add_query(paths, *kind, node, types, schemas);
    for (const MessageType* type : kind->accepts)
      if (is_exposed(*kind, *type)) schema_of(type, types, schemas);
  }
  if (request.identity.is_user()) paths.erase("/v1/state/events");
  Json& components = document["components"];
  for (const auto& [name, schema] : schemas.components()) components["schemas"].set(name, schema);
  for (const ProblemStatus& problem : kProblemStatuses)
    components["responses"][problem.status]
        .set("description", problem.description)
        .set("content", content_of("application/problem+json", component("schemas", "Problem")));
  return document;
}

}  // namespace goakt::api
