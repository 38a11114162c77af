#include "requests/simple_command.h"

#include "exit_codes.h"
#include "goakt/base/formats/percent_encoding.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <deque>
#include <memory>

namespace goaktctl {

namespace {

// The value of one part; which member is used depends on its type.
struct PartValue {
  std::string text;
  std::vector<std::string> list;
  std::int64_t number = -1;
  std::chrono::milliseconds time{-1};
  bool on = false;
};

struct ParsedArguments {
  SimpleCommand command;
  std::deque<PartValue> values;  // in the order of the parts; a deque, because flags point into it
  std::string http;              // "GET /v1/dcs"
};

Flag::Target target_of(As as, PartValue& value) {
  value.on = as == As::unless;
  switch (as) {
    case As::list:
      return &value.list;
    case As::number:
      return &value.number;
    case As::time:
      return &value.time;
    case As::on:
    case As::unless:
      return &value.on;
    default:
      return &value.text;
  }
}

Flag flag_of_part(const RequestPart& part, PartValue& value) {
  return {part.flag, target_of(part.as, value), part.help, part.flag[0] != '-', part.completes};
}

// Removes the prefix that `-o name` prints: "node/n2".
std::string plain(const std::string& text, const char* key) {
  for (const char* noun : {key, "actor", "dc"})
    if (const auto id = plain_id(noun, text); id != text) return std::string(id);
  return text;
}

void add_member(Json& body, const RequestPart& part, const PartValue& value) {
  if (part.as == As::text && !value.text.empty()) body[part.key] = value.text;
  if (part.as == As::list && !value.list.empty()) body[part.key] = value.list;
  if (part.as == As::number && value.number >= 0) body[part.key] = value.number;
  if (part.as == As::time && value.time.count() >= 0) body[part.key] = value.time.count();
  if (part.as == As::on && value.on) body[part.key] = true;
  if (part.as == As::unless && !value.on) body[part.key] = false;
}

std::string query_value(const Json& value) {
  std::string text;
  for (const Json& item : value.items()) text += (text.empty() ? "" : ",") + item.text();
  return value.is_array() ? text : value.text();
}

Schema schema_for(const SimpleCommand& command) {
  Schema schema = schema_of(command.prints);
  if (!command.columns.empty())
    for (Field& field : schema.fields)
      field.only_wide = std::ranges::count(command.columns, field.path) == 0;
  return schema;
}

int print_response(Session& session, const SimpleCommand& command, const Json& response) {
  if (response.text("kind") == "Operation") return follow_operation(session, response);
  if (response.text("kind") == "Plan")
    session.show_plan(response);
  else if (command.prints == nullptr)
    session.out().document(response);
  else if (response.find("items") != nullptr)
    session.out().list(schema_for(command), response.items("items"));
  else if (!response.members().empty())
    session.out().object(schema_for(command), response);
  return Exit::ok;
}

int run(Session& session, const ParsedArguments& arguments) {
  const SimpleCommand& command = arguments.command;
  std::string path = command.path;
  std::string first_id;
  std::string operands;  // the arguments that go into the body
  Query query("");
  Json body = Json::object();
  goakt::admin::Call call;
  for (std::size_t i = 0; i < command.parts.size(); ++i) {
    const RequestPart& part = command.parts[i];
    const PartValue& value = arguments.values[i];
    if (part.as == As::path) {
      const std::string placeholder = "{" + std::string(part.key) + "}";
      const std::string id = value.text.empty() ? "default" : plain(value.text, part.key);
      if (first_id.empty()) first_id = id;
      path.replace(path.find(placeholder), placeholder.size(), goakt::percent_encode(id));
    } else if (part.as == As::query) {
      query.add(part.key, plain(value.text, part.key));
    } else if (part.as == As::if_match) {
      if (!value.text.empty()) call.headers.push_back({"If-Match", '"' + value.text + '"'});
    } else {
      add_member(body, part, value);
      if (part.flag[0] != '-')
        operands += " " + (part.as == As::number ? std::to_string(value.number) : value.text);
    }
  }
  call.method = command.method;
  if (call.method == "GET") {  // has no body
    for (const auto& [key, value] : body.members()) query.add(key, query_value(value));
  } else {
    call.body = body.dump();
    call.content_type = "application/json";
  }
  call.target = path + query.target();
  if (first_id.empty()) first_id = "actors";
  const std::string action =
      std::string(*command.verb != '\0' ? command.verb : command.noun) + " " + first_id + operands;
  if (command.confirms)
    if (const auto exit = command.moves
                              ? session.confirm_moves(action, first_id, call.target, call.body)
                              : session.confirm(action, first_id))
      return *exit;
  int exit = Exit::ok;
  const auto response = session.send(std::move(call), exit);
  return response ? print_response(session, command, *response) : exit;
}

Command make_command(SimpleCommand simple) {
  auto arguments = std::make_shared<ParsedArguments>();
  arguments->command = std::move(simple);
  const SimpleCommand& command = arguments->command;
  arguments->http = std::string(command.method) + " " + command.path;
  std::vector<Flag> flags;
  for (const RequestPart& part : command.parts)
    flags.push_back(flag_of_part(part, arguments->values.emplace_back()));
  std::vector<int> exits = command.exits;
  exits.push_back(Exit::unsupported);
  return {
      .noun = command.noun,
      .verb = command.verb,
      .summary = command.summary,
      .http = arguments->http,
      .examples = {command.example},
      .flags = std::move(flags),
      .run = [arguments](Session& session) { return run(session, *arguments); },
      .exits = std::move(exits),
      .takes_node = false,
  };
}

}  // namespace

std::vector<Command> make_commands(std::vector<SimpleCommand> simple) {
  std::vector<Command> commands;
  for (SimpleCommand& each : simple) commands.push_back(make_command(std::move(each)));
  return commands;
}

std::function<Json()> add_body_flags(const std::vector<RequestPart>& parts,
                                     std::vector<Flag>& flags) {
  auto values = std::make_shared<std::deque<PartValue>>();
  for (const RequestPart& part : parts) flags.push_back(flag_of_part(part, values->emplace_back()));
  return [parts, values] {
    Json body = Json::object();
    for (std::size_t i = 0; i < parts.size(); ++i) add_member(body, parts[i], (*values)[i]);
    return body;
  };
}

}  // namespace goaktctl
