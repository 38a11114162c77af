#include "requests/operation.h"

#include "command.h"
#include "exit_codes.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

std::string operation_target(std::string_view id, std::string_view rest = {}) {
  return item_target("/v1/operations", plain_id("op", id), rest);
}

Command operation_list_command() {
  struct Options {
    bool running = false;
    std::string type;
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
           {"--type", &o->type, "only operations of this type (bench, deadletter.replay, ...)"},
           nodes_flag(o->paging.nodes)},
          o->paging),
      .run = [o](Session& session) -> int {
        Query query("/v1/operations");
        query.add_switch("running", o->running).add("type", o->type);
        return print_cluster_pages(session, schema_of("op"), query, o->paging);
      },
      .exits = {Exit::partial},
  };
}

Command operation_command(const char* verb, const char* summary, const char* http,
                          const char* example, std::function<int(Session&, const std::string&)> run,
                          std::vector<int> exits) {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "op",
      .verb = verb,
      .summary = summary,
      .http = http,
      .examples = {example},
      .flags = {{"ID", id.get(), "id of the operation, as printed when it was started", true, "@op",
                 true}},
      .run = [id, run = std::move(run)](Session& session) -> int { return run(session, *id); },
      .exits = std::move(exits),
  };
}

int show_operation(Session& session, const std::string& id) {
  return get_object(session, schema_of("op"), operation_target(id));
}

int watch_operation(Session& session, const std::string& id) {
  int exit = Exit::ok;
  auto operation =
      poll_operation(session, plain_id("op", id), std::chrono::steady_clock::now(), exit);
  if (!operation) return exit;
  exit = await_operation(session, *operation);
  session.out().object(schema_of("op"), *operation);
  return exit;
}

int cancel_operation(Session& session, const std::string& id) {
  return post_object(session, schema_of("op"), operation_target(id, "/cancel"));
}

int list_failures(Session& session, const std::string& id) {
  static const Schema schema{"Failure",
                             "failure",
                             "id",
                             "An item of an operation that failed.",
                             {{"ID", "id", FieldType::text, 1000},
                              {"CODE", "code", FieldType::text, 90},
                              {"DETAIL", "detail", FieldType::text, 80}}};
  return print_pages(session, schema, Query(operation_target(id, "/failures")), {});
}

}  // namespace

std::vector<Command> operation_commands() {
  return {operation_list_command(),
          operation_command("get", "Show an operation", "GET /v1/operations/{id}",
                            "goaktctl op get op-3f2a-01J9ZK4T7", show_operation, {Exit::not_found}),
          operation_command("watch", "Wait for an operation to finish and show its progress",
                            "GET /v1/operations/{id}", "goaktctl op watch op-3f2a-01J9ZK4T7",
                            watch_operation,
                            {Exit::not_found, Exit::wait_timeout, Exit::impossible, Exit::partial}),
          operation_command("wait", "Wait for an operation to finish (same as watch)",
                            "GET /v1/operations/{id}", "goaktctl op wait op-3f2a-01J9ZK4T7",
                            watch_operation,
                            {Exit::not_found, Exit::wait_timeout, Exit::impossible, Exit::partial}),
          operation_command(
              "cancel", "Cancel an operation; items in progress finish or are rolled back",
              "POST /v1/operations/{id}/cancel", "goaktctl op cancel op-3f2a-01J9ZK4T7",
              cancel_operation, {Exit::not_found, Exit::conflict}),
          operation_command(
              "logs", "List the failed items of an operation", "GET /v1/operations/{id}/failures",
              "goaktctl op logs op-3f2a-01J9ZK4T7", list_failures, {Exit::not_found})};
}

}  // namespace goaktctl
