#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

// Prints the result of a health check. The node responds with 200 or 503 and a list of checks; all
// other responses are errors.
int print_health(Session& session, const std::string& probe) {
  const auto answer = session.client().get("/" + probe + "?verbose=1");
  const bool is_healthy = answer.has_value();
  if (!is_healthy && answer.error().status != 503) return session.report(answer.error());
  auto report = Json::parse(is_healthy ? answer->body : answer.error().body);
  if (!report) report = Json{{"status", is_healthy ? "ok" : "failing"}};
  if (!is_healthy && !report->find("checks")) {
    session.report(answer.error());
    return Exit::unhealthy;
  }
  if (!session.out().is_plain_table()) {
    session.out().document(*report);
  } else if (is_healthy) {
    session.out().raw("ok\n");
  } else {
    session.out().raw("failing\n");
    for (const Json& check : report->items("checks")) {
      if (check.is_true("ok")) continue;
      const std::string detail = check.text("detail");
      session.out().raw("  " + cell_at(check, "name") +
                        (detail.empty() ? "" : ": " + printable(detail)) + "\n");
    }
  }
  return is_healthy ? Exit::ok : Exit::unhealthy;
}

}  // namespace

std::vector<Command> health_commands() {
  struct Options {
    bool live = false;
    bool ready = false;
    bool startup = false;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "health",
      .summary = "Check the health of a node; exits with 11 if it is unhealthy",
      .http = "GET /readyz",
      .examples = {"goaktctl health", "goaktctl health --live"},
      .flags = {{"--live", &o->live, "liveness: the process responds"},
                {"--ready", &o->ready, "readiness: the node accepts work (default)"},
                {"--startup", &o->startup, "startup: the node has finished starting"}},
      .run = [o](Session& session) -> int {
        return print_health(session, o->live ? "livez" : o->startup ? "startupz" : "readyz");
      },
      .exits = {Exit::unhealthy},
  }};
}

}  // namespace goaktctl
