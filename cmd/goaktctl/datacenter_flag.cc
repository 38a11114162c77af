#include "datacenter_flag.h"

#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "session.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

namespace {

// They change nothing, end by themselves, and print one document.
constexpr std::string_view kCommandsForAll[] = {
    "members",       "tree",  "ls",     "cluster check", "health",
    "placement get", "kinds", "events", "op list",       "quarantine list"};
// These never end, or refer to something that exists in one datacenter only.
constexpr std::string_view kFlagsForOne[] = {"--watch", "--follow", "--page"};

// The endpoint's own datacenter is included even if its leader has not registered it. Sets
// `exit` to Exit::partial if others may be missing.
std::optional<std::vector<Json>> datacenters_to_visit(Session& session, int& exit) {
  const auto list = session.get("/v1/dcs", exit);
  if (!list) return std::nullopt;
  const auto items = list->items("items");
  std::vector<Json> all(items.begin(), items.end());
  const auto self = session.get("/v1/nodes/self", exit);
  if (!self) return std::nullopt;
  if (std::ranges::any_of(all, [](const Json& dc) { return dc.is_true("stale"); })) {
    session.info("warning: the list of datacenters is stale, and may be incomplete");
    exit = Exit::partial;
  }
  const std::string own = self->text("dc");
  if (std::ranges::none_of(all, [&](const Json& dc) { return dc.text("id") == own; }))
    all.push_back({{"id", own}, {"state", "unregistered"}});
  return all;
}

}  // namespace

bool is_for_all_datacenters(const Session& session) {
  return session.settings().text("dc") == kAllDatacenters;
}

std::optional<int> check_datacenter_flag(const Command& command, const GivenNames& given,
                                         Session& session) {
  if (!command.parsed_uses().sends_requests || !is_for_all_datacenters(session))
    return std::nullopt;
  const auto refuse = [&](const std::string& what) {
    return session.usage("--dc all cannot be used with " + what, "name one datacenter: --dc NAME");
  };
  if (std::ranges::count(kCommandsForAll, command.path()) == 0) {
    std::string commands;
    for (const Command& each : all_commands())
      if (std::ranges::count(kCommandsForAll, each.path()) != 0)
        commands.append(commands.empty() ? "" : ", ").append(each.path());
    return refuse(command.path() + (command.uses().makes_changes
                                        ? ", which makes changes"
                                        : "; it applies to these commands: " + commands));
  }
  for (const std::string_view flag : kFlagsForOne)
    if (given.contains(flag)) return refuse(std::string(flag));
  if (session.settings().on("require-match")) return refuse("--require-match");
  if (session.out().format() == Format::name)
    return refuse("--output name, because names do not show their datacenter");
  return session.refuse_node("with --dc all, because a node belongs to one datacenter");
}

int run_in_all_datacenters(Session& session, const std::function<int(Session&)>& run) {
  int exit = Exit::ok;
  const auto datacenters = datacenters_to_visit(session, exit);
  if (!datacenters) return exit;
  std::vector<Json> results;
  bool has_result = false;
  bool is_unhealthy = false;
  for (const Json& dc : *datacenters) {
    const std::string id = dc.text("id");
    const std::string state = dc.text("state");
    Json result = {{"dc", id}, {"state", state}};
    if (session.out().is_table()) {
      session.out().raw((results.empty() ? "datacenter " : "\ndatacenter ") + printable(id) +
                        (state == "active" ? "" : " (" + printable(state) + ")") + "\n");
      // Errors go to stderr, and belong below the heading.
      if (!session.out().flush()) return Exit::broken_pipe;
    }
    Session part = session.for_datacenter(id, result);
    const int code = run(part);
    if (!part.out().flush()) return Exit::broken_pipe;
    exit = worse(exit, code);
    is_unhealthy = is_unhealthy || code == Exit::unhealthy;
    has_result = has_result || code == Exit::ok || code == Exit::partial;
    results.push_back(std::move(result));
  }
  if (session.out().format() == Format::ndjson)
    for (const Json& result : results) session.out().document_line(result);
  else if (!session.out().is_table())
    session.out().document({{"items", results}});
  if (is_unhealthy) return Exit::unhealthy;
  return exit != Exit::ok && has_result ? Exit::partial : exit;
}

}  // namespace goaktctl
