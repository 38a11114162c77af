#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

// "ok", or "failing" and a line for each check that fails.
std::string health_text(const Json& report) {
  std::string text = cell_at(report, "status") + "\n";
  for (const Json& check : report.items("checks")) {
    if (check.is_true("ok")) continue;
    const std::string detail = check.text("detail");
    text += "  " + cell_at(check, "name") + (detail.empty() ? "" : ": " + printable(detail)) + "\n";
  }
  return text;
}

// Prints the result of a health check. The node responds with 200 or 503 and a list of checks; all
// other responses are errors.
int print_health(Session& session, const std::string& probe) {
  const auto answer = session.client().get(session.with_node("/" + probe + "?verbose=1"));
  const bool is_healthy = answer.has_value();
  if (!is_healthy && answer.error().status != 503) return session.report(answer.error());
  auto report = Json::parse(is_healthy ? answer->body : answer.error().body);
  if (!report) report = Json{{"status", is_healthy ? "ok" : "failing"}};
  if (!is_healthy && !report->find("checks")) {
    session.report(answer.error());
    return Exit::unhealthy;
  }
  if (session.out().is_plain_table())
    session.out().raw(health_text(*report));
  else
    session.out().document(*report);
  return is_healthy ? Exit::ok : Exit::unhealthy;
}

int print_health_of_nodes(Session& session, const std::string& probe,
                          const std::vector<std::string>& nodes) {
  int exit = Exit::ok;
  const auto responses =
      get_from_nodes(session, Query("/" + probe + "?verbose=1"), nodes, exit, About::nodes);
  if (!responses) return exit;
  for (const Json& report : responses->documents) {
    if (report.text("status") != "ok") exit = Exit::unhealthy;
    if (session.out().is_plain_table())
      session.out().raw(cell_at(report, "node") + ": " + health_text(report));
  }
  if (!session.out().is_plain_table()) session.out().document({{"items", responses->documents}});
  if (!responses->missing.empty()) to_stderr(missing_text(*responses));
  return exit;
}

}  // namespace

std::vector<Command> health_commands() {
  struct Options {
    bool live = false;
    bool ready = false;
    bool startup = false;
    std::vector<std::string> nodes;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "health",
      .summary = "Check the health of a node; exits with 11 if it is unhealthy",
      .http = "GET /readyz",
      .examples = {"goaktctl health", "goaktctl health --live", "goaktctl health --node all"},
      .flags = {{"--live", &o->live, "liveness: the process responds"},
                {"--ready", &o->ready, "readiness: the node accepts work (default)"},
                {"--startup", &o->startup, "startup: the node has finished starting"}},
      .nodes = several_nodes(o->nodes, DefaultNodes::endpoint),
      .alternatives = {{"--live"}, {"--ready"}, {"--startup"}},
      .run = [o](Session& session) -> int {
        const std::string probe = o->live ? "livez" : o->startup ? "startupz" : "readyz";
        return o->nodes.empty() ? print_health(session, probe)
                                : print_health_of_nodes(session, probe, o->nodes);
      },
      .exits = {Exit::not_found, Exit::partial, Exit::unhealthy},
      .prints = Prints::document,
  }};
}

}  // namespace goaktctl
