#include "command.h"
#include "exit_codes.h"
#include "goakt/base/text.h"
#include "output/text.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

const Schema& schema_list_schema() {
  static const Schema schema{"Schema",
                             "schema",
                             "name",
                             "A type of JSON object.",
                             {{"NAME", "name", FieldType::text, 1000},
                              {"NOUN", "noun", FieldType::text, 80},
                              {"ABOUT", "about", FieldType::text, 70}}};
  return schema;
}

int list_schemas(Session& session) {
  std::vector<Json> rows;
  for (const Schema& schema : all_schemas())
    rows.push_back({{"name", schema.kind}, {"noun", schema.noun}, {"about", schema.about}});
  session.out().list(schema_list_schema(), rows);
  return Exit::ok;
}

// Prints the columns of a schema, which --columns and -o cols accept.
int print_columns(Session& session, const Schema& schema) {
  static const Schema columns{"Column",
                              "column",
                              "header",
                              "A column of a table.",
                              {{"HEADER", "header", FieldType::text, 1000},
                               {"PATH", "path", FieldType::text, 900},
                               {"WEIGHT", "weight", FieldType::number, 50},
                               {"WIDE", "wide", FieldType::switched, 60}}};
  std::vector<Json> rows;
  for (const Field& field : schema.fields)
    rows.push_back({{"header", field.header},
                    {"path", field.path},
                    {"weight", field.weight},
                    {"wide", field.only_wide}});
  session.out().list(columns, rows);
  return Exit::ok;
}

void print_json_schema(Session& session, const Json& schema) {
  if (session.out().is_table())
    session.out().raw(schema.dump(2) + "\n");
  else
    session.out().document(schema);
}

int print_schema(Session& session, const std::string& kind, bool of_columns, bool of_server) {
  if (kind.empty()) return list_schemas(session);
  if (of_server) {
    int exit = Exit::ok;
    const auto answer = session.get(item_target("/v1/schemas", kind), exit);
    if (answer) print_json_schema(session, *answer);
    return exit;
  }
  const Schema* schema = find_schema(kind);
  if (!schema) {
    std::vector<std::string> known;
    for (const Schema& each : all_schemas()) known.push_back(each.kind);
    const std::string near = goakt::nearest(kind, known);
    return session.fail(
        Exit::not_found, "not-found", "there is no schema " + in_quotes(kind),
        near.empty() ? "list schemas with: goaktctl schema" : "did you mean " + near + "?");
  }
  if (of_columns) return print_columns(session, *schema);
  print_json_schema(session, json_schema(*schema));
  return Exit::ok;
}

}  // namespace

std::vector<Command> schema_commands() {
  struct Options {
    std::string kind;
    bool columns = false;
    bool server = false;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "schema",
      .summary = "Print the JSON Schema of an object type, or list all types",
      .http = "GET /v1/schemas/{kind}, with --server",
      .examples = {"goaktctl schema Actor", "goaktctl schema actor --table",
                   "goaktctl schema Actor --server"},
      .flags = {{"KIND", &o->kind, "type of object: Actor, Node, Event, ...", false, "@schema"},
                Flag{"--table", &o->columns, "show the table columns instead"}.needing({"KIND"}),
                Flag{"--server", &o->server, "show the complete schema from the node"}
                    .needing({"KIND"})
                    .excluding({"--table"})},
      .run = [o](Session& session) -> int {
        return print_schema(session, o->kind, o->columns, o->server);
      },
      .exits = {Exit::not_found},
      .adjust =
          [o](Uses& uses) {
            uses.sends_requests = o->server;
            if (!o->kind.empty() && !o->columns) uses.prints = Prints::document;
          },
  }};
}

}  // namespace goaktctl
