#include "command.h"
#include "exit_codes.h"
#include "goakt/config/settings.h"
#include "node_flag.h"
#include "output/text.h"
#include "requests/each_target.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace goaktctl {

namespace {

struct ConfigOptions {
  bool origin = false;
  bool changed = false;
  std::vector<std::string> nodes;
};

struct CheckOptions {
  std::vector<std::string> files;
  bool elsewhere = false;
};

// The node is part of the path of these requests, so the session must not add it as a parameter.
std::string take_single_node(Session& session) {
  return from_name_word("@node", session.take_node());
}

std::string config_target(const std::string& id, std::string_view rest) {
  return item_target("/v1/nodes", id.empty() ? "self" : id, rest);
}

int print_config(Session& session, const ConfigOptions& o) {
  int exit = Exit::ok;
  const auto items =
      fetch_items(session, schema_of("setting"),
                  Query(config_target(take_single_node(session), "/config")), INT64_MAX, exit);
  if (!items) return exit;
  std::vector<Json> rows;
  for (const Json& item : *items)
    if (!o.changed || item.text("origin", "default") != "default") rows.push_back(item);
  if (session.out().is_plain_table() && !o.origin && !o.changed) {
    for (const Json& row : rows)
      session.out().raw(printable(row.text("key") + " = " + row.text("value")) + "\n");
    return exit;
  }
  session.out().list(schema_of("setting"), rows);
  return exit;
}

void print_reload_warnings(const Json& report, const std::string& prefix) {
  for (const Json& warning : report.items("warnings"))
    to_stderr("warning: " + printable(prefix + warning.text()));
}

int reload_config(Session& session, const std::string& id) {
  if (id.empty())
    if (const auto refused = require_one_endpoint(session)) return *refused;
  int exit = Exit::ok;
  const auto report = session.post(config_target(id, "/reload"), Json::object(), exit);
  if (!report) return exit;
  print_reload_warnings(*report, "");
  if (!session.out().is_plain_table()) {
    session.out().document(*report);
    return exit;
  }
  const auto changed = report->items("changed");
  const auto needs_restart = report->items("needsRestart");
  if (!changed.empty()) session.out().raw("changed:\n");
  for (const Json& key : changed) session.out().raw("  " + printable(key.text()) + "\n");
  if (!needs_restart.empty()) session.out().raw("requires a restart:\n");
  for (const Json& key : needs_restart) session.out().raw("  " + printable(key.text()) + "\n");
  if (changed.empty() && needs_restart.empty())
    session.out().raw("no setting changed; tokens and certificates were read again\n");
  return exit;
}

int reload_nodes(Session& session, const std::vector<std::string>& nodes) {
  static const Schema schema{"ReloadReport",
                             "node",
                             "node",
                             {{"NODE", "node", FieldType::text, 1000},
                              {"CHANGED", "changed", FieldType::list, 90},
                              {"NEEDS RESTART", "needsRestart", FieldType::list, 80}}};
  int exit = Exit::ok;
  const auto present = get_from_nodes(session, Query("/v1/version"), nodes, exit, About::nodes);
  if (!present) return exit;
  if (!present->missing.empty()) to_stderr(missing_text(*present));
  std::vector<std::string> ids;
  for (const Json& version : present->documents) ids.push_back(version.text("node"));
  const EachTarget reload{
      .objects = "nodes",
      .schema = schema,
      .request = [](const std::string& id) -> goakt::admin::Call {
        return {"POST", config_target(id, "/reload"), "{}", "application/json", {}};
      },
      .result = [](const std::string& id, Json report) -> Json {
        print_reload_warnings(report, id + ": ");
        return report.set("node", id);
      },
      .on_node = [](const std::string& id) -> Json {
        return {{"node", id}};
      }};
  return worse(exit, change_each(session, ids, reload, true));
}

// Splits an error message with lines such as "goaktd.toml:2:1: unknown setting ..." into
// findings.
Json findings_of(const std::string& error) {
  Json findings = Json::array();
  for (std::size_t begin = 0; begin < error.size();) {
    const std::size_t end = std::min(error.find('\n', begin), error.size());
    const std::string line = error.substr(begin, end - begin);
    begin = end + 1;
    Json finding = {{"level", "error"}};
    const auto colon = line.find(": ");
    if (colon != std::string::npos) finding["place"] = line.substr(0, colon);
    finding["detail"] = colon == std::string::npos ? line : line.substr(colon + 2);
    findings.push_back(std::move(finding));
  }
  return findings;
}

// Validates files with the code that a node uses when it starts. GOAKTD_ variables of this process
// are ignored, because they do not apply to the node; variables that the files refer to are read.
int check_files(Session& session, const CheckOptions& o) {
  goakt::config::Sources sources;
  sources.files = o.files;
  sources.check_files = !o.elsewhere;
  sources.environment = [](const std::string& name) -> std::optional<std::string> {
    if (name.starts_with("GOAKTD_")) return std::nullopt;
    return goakt::config::Settings::process_environment(name);
  };
  const auto settings = goakt::config::Settings::load(sources);
  Json findings = settings ? Json::array() : findings_of(settings.error().message());
  if (settings)
    for (const goakt::config::Diagnostic& warning : settings->warnings())
      findings.push_back(
          {{"level", "warning"}, {"place", warning.location}, {"detail", warning.text}});
  if (!session.out().is_plain_table()) {
    session.out().document({{"healthy", settings.has_value()}, {"findings", findings}});
  } else {
    for (const Json& finding : std::as_const(findings).items()) {
      const std::string level = finding.text("level");
      const std::string place = finding.text("place");
      session.out().raw((level == "error" ? "" : level + ": ") +
                        (place.empty() ? "" : printable(place) + ": ") +
                        printable(finding.text("detail")) + "\n");
    }
    if (settings) session.out().raw("valid\n");
  }
  return settings ? Exit::ok : Exit::unhealthy;
}

}  // namespace

std::vector<Command> config_commands() {
  auto show = std::make_shared<ConfigOptions>();
  auto reload = std::make_shared<ConfigOptions>();
  auto check = std::make_shared<CheckOptions>();
  return {
      {
          .noun = "config",
          .verb = "show",
          .summary = "Show the effective configuration of a node; secrets are masked",
          .http = "GET /v1/nodes/{node}/config",
          .examples = {"goaktctl config show --changed",
                       "goaktctl config show --node n2 --origin -o json"},
          .flags = {{"--origin", &show->origin, "show the origin of each value"},
                    {"--changed", &show->changed, "only settings that differ from their defaults"}},
          .nodes = {.help = "the node (default: the node of the endpoint)"},
          .run = [show](Session& session) -> int { return print_config(session, *show); },
          .exits = {Exit::not_found},
      },
      {
          .noun = "config",
          .verb = "reload",
          .summary = "Reload the configuration of a node",
          .http = "POST /v1/nodes/{node}/reload",
          .examples = {"goaktctl config reload", "goaktctl config reload --node all"},
          .nodes = several_nodes(reload->nodes, DefaultNodes::endpoint),
          .run = [reload](Session& session) -> int {
            if (reload->nodes.empty()) return reload_config(session, take_single_node(session));
            return reload_nodes(session, reload->nodes);
          },
          .exits = {Exit::conflict, Exit::partial},
          .adjust =
              [reload](Uses& uses) {
                if (reload->nodes.empty()) uses.prints = Prints::document;
              },
      },
      {
          .noun = "config",
          .verb = "check",
          .summary =
              "Validate configuration files without a node; exits with 11 if they are invalid",
          .examples = {"goaktctl config check goaktd.toml",
                       "goaktctl config check base.toml site.toml -o json"},
          .flags = {{"FILE", &check->files,
                     "configuration file (TOML or JSON); later files override earlier ones", true,
                     "@file"},
                    {"--elsewhere", &check->elsewhere,
                     "do not check whether the files that the configuration refers to exist on "
                     "this machine"}},
          .run = [check](Session& session) -> int { return check_files(session, *check); },
          .exits = {Exit::unhealthy},
          .prints = Prints::document,
      }};
}

}  // namespace goaktctl
