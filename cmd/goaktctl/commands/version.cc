#include "command.h"
#include "exit_codes.h"
#include "goakt/base/build_id.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

// Prints the version of each node. Nodes that do not respond are listed with the problem.
int print_versions_of(Session& session, const std::vector<std::string>& nodes) {
  static const Schema schema{"Version",
                             "version",
                             "node",
                             {{"NODE", "node", FieldType::text, 1000},
                              {"VERSION", "version", FieldType::text, 90},
                              {"BUILD", "buildId", FieldType::text, 60},
                              {"SYSTEM", "system", FieldType::text, 70},
                              {"IMPL", "impl", FieldType::text, 80},
                              {"PROBLEM", "problem", FieldType::text, 50}}};
  int exit = Exit::ok;
  const auto responses = get_from_nodes(session, Query("/v1/version"), nodes, exit, About::nodes);
  if (!responses) return exit;
  std::vector<Json> versions = responses->documents;
  for (const NodeResponses::Missing& one : responses->missing)
    versions.push_back({{"node", one.node}, {"problem", one.code}});
  session.out().list(schema, versions);
  return exit;
}

int print_version(Session& session, bool client_only) {
  Json versions = {{"client", {{"version", GOAKTCTL_VERSION}, {"buildId", GOAKT_BUILD_ID}}}};
  int exit = Exit::ok;
  const auto server = client_only ? std::nullopt : session.get("/v1/version", exit);
  if (server) versions["server"] = *server;
  if (!session.out().is_table()) {
    session.out().document(versions);
    return exit;
  }
  session.out().raw("goaktctl  " GOAKTCTL_VERSION "  build " GOAKT_BUILD_ID "\n");
  if (server)
    session.out().raw("goaktd    " + cell_at(*server, "version") + "  build " +
                      cell_at(*server, "buildId") + "  system " + cell_at(*server, "system") +
                      " at " + cell_at(*server, "node") + "\n");
  return exit;
}

}  // namespace

Command own_version_command() {
  return {
      .noun = "version",
      .summary = "Show the version of goaktctl",
      .run = [](Session& session) -> int { return print_version(session, true); },
      .prints = Prints::document,
      .usage_hint = "--version asks no node; for the version of a node, use: goaktctl version",
  };
}

std::vector<Command> version_commands() {
  auto nodes = std::make_shared<std::vector<std::string>>();
  return {{
      .noun = "version",
      .summary = "Show the versions of goaktctl and of the node",
      .http = "GET /v1/version",
      .examples = {"goaktctl version", "goaktctl version --node all", "goaktctl --version"},
      .nodes = several_nodes(*nodes, DefaultNodes::endpoint),
      .run = [nodes](Session& session) -> int {
        return nodes->empty() ? print_version(session, false) : print_versions_of(session, *nodes);
      },
      .exits = {Exit::partial},
      .adjust =
          [nodes](Uses& uses) {
            if (nodes->empty()) uses.prints = Prints::document;
          },
  }};
}

}  // namespace goaktctl
