#include "command.h"
#include "commands/state_history.h"
#include "commands/state_list.h"
#include "exit_codes.h"
#include "node_flag.h"
#include "requests/each_target.h"
#include "requests/object.h"
#include "requests/operation.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/read_argument.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

std::string state_id(const std::string& id) {
  return std::string(plain_grain_id(id));
}

// Removes the prefix that `-o name` prints, unless that word is the kind of the grain.
std::string message_id(const std::string& id) {
  return std::ranges::count(id, '/') > 2 ? std::string(plain_id("message", id)) : id;
}

std::string state_target(const std::string& id, std::string_view rest = {}) {
  return item_target("/v1/state/actors", state_id(id), rest);
}

// Asks for the confirmation of a change of several objects: "Drop" and "messages".
std::optional<int> confirm_each(Session& session, const std::string& action, const char* objects,
                                const std::vector<std::string>& ids) {
  const std::string what =
      ids.size() == 1 ? ids.front() : std::to_string(ids.size()) + " " + objects;
  return session.confirm(action + " " + what, ids.front());
}

// Accepts a store that the node refuses, after it has said what that means, even with --yes. A
// table shows the result as `describe` words it.
int accept_store(Session& session, const std::string& target, const char* question,
                 const char* word, std::string (*describe)(const Json& result)) {
  int exit = Exit::ok;
  if (!session.settings().on("dry-run")) {
    const auto plan = session.post(target + "?dryRun=true", Json::object(), exit);
    if (!plan) return exit;
    session.info(plan->text("summary"));
  }
  if (const auto refused = session.confirm(question, word)) return *refused;
  const auto result = session.post(target, Json::object(), exit);
  if (result && session.out().is_table())
    session.out().raw(describe(*result) + "\n");
  else if (result)
    session.out().document(*result);
  return exit;
}

Command state_status_command() {
  return {
      .noun = "state",
      .verb = "status",
      .summary = "Show the database of durable grains and the numbers of its rows",
      .http = "GET /v1/state",
      .examples = {"goaktctl state status"},
      .run = [](Session& session) -> int {
        int exit = Exit::ok;
        const auto store = session.get("/v1/state", exit);
        if (!store) return exit;
        session.out().object(schema_of("store"), *store);
        if (session.out().is_table() && store->is_true("estimated"))
          session.info("the numbers of rows are estimates, because the tables are large");
        return exit;
      },
  };
}

Command state_get_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "state",
      .verb = "get",
      .summary = "Show the stored state of a grain, without affecting the grain",
      .http = "GET /v1/state/actors/{id}",
      .examples = {"goaktctl state get account/4711",
                   "goaktctl state get account/4711 --jq .state"},
      .flags = {{"ID", id.get(), "KIND/NAME of the grain", true, "@state"}},
      .run = [id](Session& session) -> int {
        int exit = Exit::ok;
        const auto row = session.get(state_target(*id), exit);
        if (!row) return exit;
        session.out().object(schema_of("state"), *row);
        if (const Json* state = row->find("state"); state && session.out().is_plain_table())
          session.out().raw("\n" + state->dump(2) + "\n");
        return exit;
      },
      .exits = {Exit::not_found},
  };
}

Command state_put_command() {
  struct Options {
    std::string id, state, type;
    std::int64_t version = 0;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "state",
      .verb = "put",
      .summary = "Replace the stored state of a grain; if it runs, it restarts with that state",
      .http = "PUT /v1/state/actors/{id}",
      .examples = {R"(goaktctl state put account/4711 '{"balance": 100}' --if-version 1)"},
      .flags = {{"ID", &o->id, "KIND/NAME of the grain", true, "@state"},
                {"STATE", &o->state, "the whole state as JSON, @FILE, or - for stdin", true},
                {"--if-version", &o->version,
                 "expected version, as shown by state get; 0 if the grain has no state", true},
                {"--type", &o->type, "protobuf type of the state (default: the stored type)", false,
                 "@type"}},
      .run = [o](Session& session) -> int {
        std::string error;
        auto state = json_argument(o->state, error);
        if (!state) return session.usage(error);
        Json body = {{"ifVersion", o->version}, {"state", *std::move(state)}};
        if (!o->type.empty()) body["type"] = o->type;
        const std::string id = state_id(o->id);
        if (const auto exit = session.confirm("Replace the state of " + id, id)) return *exit;
        int exit = Exit::ok;
        const auto row =
            session.send({"PUT", state_target(o->id), body.dump(), "application/json", {}}, exit);
        if (row) session.out().object(schema_of("state"), *row);
        return exit;
      },
      .exits = {Exit::not_found, Exit::conflict},
  };
}

Command state_delete_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "state",
      .verb = "delete",
      .summary = "Delete the stored state and the reminders of grains; if they run, they restart",
      .http = "DELETE /v1/state/actors/{id}",
      .examples = {"goaktctl state delete account/4711 -y"},
      .flags = {{"ID", ids.get(), "KIND/NAME of grains", true, "@state"}},
      .run = [ids](Session& session) -> int {
        if (const auto exit = confirm_each(session, "Delete the state of", "actors", *ids))
          return *exit;
        return change_each(session, *ids,
                           {.objects = "actors",
                            .schema = schema_of("state"),
                            .request = [&](const std::string& id) -> goakt::admin::Call {
                              return {"DELETE", state_target(id), {}, {}, {}};
                            },
                            .line = [&](const Json& row) { return "deleted " + row.text("id"); }});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

Command state_erase_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "state",
      .verb = "erase",
      .summary = "Erase all data of a grain: its state, messages, events and stored replies",
      .http = "POST /v1/state/actors/{id}/erase",
      .examples = {"goaktctl state erase account/4711 -y"},
      .flags = {{"ID", id.get(), "KIND/NAME of the grain", true, "@state"}},
      .run = [id](Session& session) -> int {
        const std::string grain = state_id(*id);
        if (const auto exit = session.confirm("Erase all data of " + grain, grain)) return *exit;
        return start_operation(session, state_target(*id, "/erase"), Json::object());
      },
      .exits = {Exit::wait_timeout, Exit::impossible},
  };
}

Command state_prune_command() {
  return {
      .noun = "state",
      .verb = "prune",
      .summary = "Delete the empty rows of inactive grains now, as the nodes do every ten minutes",
      .http = "POST /v1/state/prune",
      .examples = {"goaktctl state prune -y"},
      .run = [](Session& session) -> int {
        if (const auto exit = session.confirm("Delete the rows without a state", "prune"))
          return *exit;
        return start_operation(session, "/v1/state/prune", Json::object());
      },
      .exits = {Exit::conflict, Exit::wait_timeout, Exit::impossible},
  };
}

Command state_reassign_command() {
  return {
      .noun = "state",
      .verb = "reassign",
      .summary = "Accept a copy of the store, or take the store from another actor system",
      .http = "POST /v1/state/reassign",
      .examples = {"goaktctl state reassign -y"},
      .run = [](Session& session) -> int {
        return accept_store(
            session, "/v1/state/reassign", "Take the store", "reassign",
            [](const Json& result) { return "the store belongs to " + cell_at(result, "system"); });
      },
      .exits = {Exit::conflict},
      .prints = Prints::document,
  };
}

Command state_acknowledge_loss_command() {
  return {
      .noun = "state",
      .verb = "acknowledge-loss",
      .summary = "Accept that the database has lost data, so that the nodes continue with it",
      .http = "POST /v1/state/acknowledge-loss",
      .examples = {"goaktctl state acknowledge-loss -y"},
      .run = [](Session& session) -> int {
        return accept_store(session, "/v1/state/acknowledge-loss", "Accept the loss", "acknowledge",
                            [](const Json& result) {
                              return "acknowledged actors: " + cell_at(result, "lostActors") +
                                     "\nacknowledged commits: " + cell_at(result, "lostCommits");
                            });
      },
      .prints = Prints::document,
  };
}

Schema activity_columns() {
  Schema schema = schema_of("message");
  for (Field& field : schema.fields)
    if (field.path == "messageType") field = {"KIND", "activity.kind", field.type, field.weight};
  return without_column(std::move(schema), "schedule");
}

// Completes `state messages` and `reminder list`.
Command listing_messages(Command command, bool of_reminders) {
  struct Options {
    std::string actor;
    bool failed = false;
    bool dead = false;
    bool activities = false;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  command.http = "GET /v1/state/messages";
  command.flags = with_list_flags(
      {{"GRAIN", &o->actor, "only those for the grain KIND/NAME", false, "@state"},
       {"--failed", &o->failed, "only those whose last attempt has failed"},
       {"--dead", &o->dead, "only dead letters, which have used up their attempts"}},
      o->paging);
  if (!of_reminders)
    command.flags.insert(command.flags.begin() + 1,
                         Flag{"--activities", &o->activities, "only activities, with their kinds"});
  command.run = [o, of_reminders](Session& session) -> int {
    Query query("/v1/state/messages");
    query.add_switch("reminders", of_reminders).add_switch("activities", o->activities);
    query.add("to", state_id(o->actor)).add_switch("failed", o->failed);
    query.add_switch("dead", o->dead);
    return print_pages(session, o->activities ? activity_columns() : schema_of("message"), query,
                       o->paging);
  };
  return command;
}

// Sends a request about each of these messages. `rest` follows the id in its target.
int change_messages(Session& session, const std::vector<std::string>& ids, const char* method,
                    const char* rest, const char* outcome, bool force = false) {
  return change_each(
      session, ids,
      {.objects = "messages",
       .schema = schema_of("message"),
       .request = [&](const std::string& id) -> goakt::admin::Call {
         Query query(item_target("/v1/state/messages", message_id(id), rest));
         return {method, query.add_switch("force", force).target(), {}, {}, {}};
       },
       .result = [&](const std::string& id, const Json&) -> Json {
         return {{"id", message_id(id)}, {"state", outcome}};
       },
       .line = [](const Json& row) { return row.text("id") + " is " + row.text("state"); }});
}

Flag message_ids_argument(std::vector<std::string>* ids) {
  return {"ID", ids, "KIND/NAME/NUMBER of messages", true, "@message"};
}

Command state_retry_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  auto force = std::make_shared<bool>();
  return {
      .noun = "state",
      .verb = "retry",
      .summary = "Retry waiting durable messages, reminders or dead letters now",
      .http = "POST /v1/state/messages/{id}/retry",
      .examples = {"goaktctl state retry account/4711/17"},
      .flags = {message_ids_argument(ids.get()),
                {"--force", force.get(),
                 "also retry dead letters whose senders were told of the failure"}},
      .run = [ids, force](Session& session) -> int {
        return change_messages(session, *ids, "POST", "/retry", "due", *force);
      },
      .exits = {Exit::not_found, Exit::partial, Exit::conflict},
  };
}

Command state_drop_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "state",
      .verb = "drop",
      .summary = "Delete waiting messages; if their receivers run, they restart",
      .http = "DELETE /v1/state/messages/{id}",
      .examples = {"goaktctl state drop account/4711/17 -y"},
      .flags = {message_ids_argument(ids.get())},
      .run = [ids](Session& session) -> int {
        if (const auto exit = confirm_each(session, "Drop", "messages", *ids)) return *exit;
        return change_messages(session, *ids, "DELETE", "", "dropped");
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

Command state_backup_command() {
  auto file = std::make_shared<std::string>();
  return {
      .noun = "state",
      .verb = "backup",
      .summary = "Copy a SQLite store to a new file on the machine of the node, while it runs",
      .http = "POST /v1/state/backup",
      .examples = {"goaktctl state backup /var/lib/goaktd/backup.db"},
      .flags = {{"FILE", file.get(), "absolute path; the node writes it and never overwrites it",
                 true, "@file"}},
      .run = [file](Session& session) -> int {
        if (session.node().empty())
          if (const auto refused = require_one_endpoint(session)) return *refused;
        return start_operation(session, "/v1/state/backup", Json{{"file", *file}});
      },
      .exits = {Exit::conflict, Exit::wait_timeout, Exit::impossible},
  };
}

Command reminder_cancel_command() {
  auto actor = std::make_shared<std::string>();
  auto names = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "reminder",
      .verb = "cancel",
      .summary = "Cancel reminders of a durable grain; if it runs, it restarts",
      .http = "DELETE /v1/state/actors/{id}/reminders/{reminder}",
      .examples = {"goaktctl reminder cancel account/4711 interest -y"},
      .flags = {{"GRAIN", actor.get(), "KIND/NAME of the grain", true, "@state"},
                {"NAME", names.get(), "names of its reminders", true}},
      .run = [actor, names](Session& session) -> int {
        const std::string id = state_id(*actor);
        if (const auto exit = confirm_each(session, id + ": cancel", "reminders", *names))
          return *exit;
        return change_each(
            session, *names,
            {.objects = "reminders",
             .schema = schema_of("message"),
             .request = [&](const std::string& name) -> goakt::admin::Call {
               return {"DELETE", item_target(state_target(*actor, "/reminders"), name), {}, {}, {}};
             },
             .result = [&](const std::string& name, const Json&) -> Json {
               return {{"to", id}, {"reminder", name}, {"state", "cancelled"}};
             },
             .line = [](const Json& row) { return "cancelled " + row.text("reminder"); }});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

}  // namespace

std::vector<Command> state_commands() {
  std::vector<Command> commands = {
      state_status_command(),
      state_list_command(),
      state_get_command(),
      state_put_command(),
      state_delete_command(),
      state_erase_command(),
      state_prune_command(),
      listing_messages(
          {.noun = "state",
           .verb = "messages",
           .summary = "List the durable messages, reminders and activities that are waiting",
           .examples = {"goaktctl state messages --failed",
                        "goaktctl state messages account/4711 -o wide",
                        "goaktctl state messages --activities --failed"}},
          false),
      state_retry_command(),
      state_drop_command(),
      state_history_command(),
      state_backup_command(),
      state_reassign_command(),
      state_acknowledge_loss_command(),
      listing_messages({.noun = "reminder",
                        .verb = "list",
                        .summary = "List the reminders of durable grains",
                        .examples = {"goaktctl reminder list", "goaktctl reminder list --failed"}},
                       true),
      reminder_cancel_command()};
  // A node without durable kinds has no store.
  for (Command& command : commands) command.exits.push_back(Exit::unsupported);
  return commands;
}

}  // namespace goaktctl
