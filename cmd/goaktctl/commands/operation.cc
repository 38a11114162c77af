#include "requests/operation.h"

#include "command.h"
#include "exit_codes.h"
#include "output/losses.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

std::string operation_target(std::string_view id, std::string_view rest = {}) {
  return item_target("/v1/operations", id, rest);
}

Command operation_list_command() {
  struct Options {
    bool running = false;
    std::string type;
    std::string actor;
    Paging paging{.order = "-createdAt"};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "op",
      .verb = "list",
      .summary = "List operations, most recent first",
      .http = "GET /v1/operations",
      .examples = {"goaktctl op list --running"},
      .flags = with_list_flags(
          {{"--running", &o->running, "only operations that have not finished"},
           {"--type", &o->type,
            "only operations of this type (debug.bundle, deadletter.replay, ...)"},
           {"--actor", &o->actor,
            "only operations that have moved this actor, or name it in a loss or a failure"}},
          o->paging),
      .nodes = several_nodes(o->paging.nodes),
      .run = [o](Session& session) -> int {
        if (!o->type.empty())
          if (const auto error = field_value_error("Operation", "type", o->type))
            return session.usage("--type: " + *error);
        Query query("/v1/operations");
        query.add("actor", o->actor);
        query.add_switch("running", o->running).add("type", o->type);
        return print_cluster_pages(session, schema_of("op"), query, o->paging);
      },
      .exits = {Exit::partial},
  };
}

int watch_operation(Session& session, const std::string& id) {
  int exit = Exit::ok;
  auto operation = poll_operation(session, id, std::chrono::steady_clock::now(), exit);
  if (!operation) return exit;
  exit = await_operation(session, *operation);
  session.out().object(schema_of("op"), *operation);
  return exit;
}

int list_failures(Session& session, const std::string& id) {
  static const Schema schema{"Failure",
                             "failure",
                             "id",
                             {{"ID", "id", FieldType::text, 1000},
                              {"CODE", "code", FieldType::text, 90},
                              {"DETAIL", "detail", FieldType::text, 80}}};
  return print_pages(session, schema, Query(operation_target(id, "/failures")), {});
}

// Returns what its table has no room for.
std::vector<std::string> remarks_on(const Json& operation) {
  std::vector<std::string> lines = loss_lines(operation);
  const std::string reason = operation.text("problem.detail", operation.text("result.reason"));
  if (!reason.empty()) lines.insert(lines.begin(), printable(reason));
  return lines;
}

Flag operation_argument(std::string& id) {
  return {"ID", &id, "id of the operation, as printed when it was started", true, "@op", true};
}

Command operation_get_command() {
  struct Options {
    std::string id;
    bool wait = false;
    bool failures = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "op",
      .verb = "get",
      .summary = "Show an operation, or wait for it",
      .http = "GET /v1/operations/{id}",
      .examples = {"goaktctl op get op-3f2a-01J9ZK4T7", "goaktctl op get op-3f2a-01J9ZK4T7 --wait",
                   "goaktctl op get op-3f2a-01J9ZK4T7 --failures"},
      .flags = {operation_argument(o->id),
                {"--wait", &o->wait,
                 "show its progress until it ends; the exit code is its result"},
                {"--failures", &o->failures, "list its items that have failed"}},
      .alternatives = {{"--wait"}, {"--failures"}},
      .run = [o](Session& session) -> int {
        if (o->wait) return watch_operation(session, o->id);
        if (o->failures) return list_failures(session, o->id);
        int exit = Exit::ok;
        const auto operation = session.get(operation_target(o->id), exit);
        if (!operation) return exit;
        session.out().object(schema_of("op"), *operation);
        if (session.out().is_plain_table() && session.out().flush())
          for (const std::string& line : remarks_on(*operation)) session.info(line);
        return exit;
      },
      .exits = {Exit::not_found, Exit::wait_timeout, Exit::impossible, Exit::partial},
      .adjust = [o](Uses& uses) { uses.waits = o->wait; },
  };
}

Command operation_cancel_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "op",
      .verb = "cancel",
      .summary = "Cancel an operation; items in progress finish or are rolled back",
      .http = "POST /v1/operations/{id}/cancel",
      .examples = {"goaktctl op cancel op-3f2a-01J9ZK4T7"},
      .flags = {operation_argument(*id)},
      .run = [id](Session& session) -> int {
        return post_object(session, schema_of("op"), operation_target(*id, "/cancel"));
      },
      .exits = {Exit::not_found, Exit::conflict},
  };
}

}  // namespace

std::vector<Command> operation_commands() {
  return {operation_list_command(), operation_get_command(), operation_cancel_command()};
}

}  // namespace goaktctl
