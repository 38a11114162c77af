#include "command.h"
#include "commands/node_description.h"
#include "exit_codes.h"
#include "goakt/base/formats/counted.h"
#include "output/text.h"
#include "requests/node_details.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/watch.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <numeric>

namespace goaktctl {

namespace {

std::string node_target(const std::string& id, std::string_view rest = {}) {
  return item_target("/v1/nodes", id.empty() ? "self" : id, rest);
}

// Other tables than the default one have a single row, as in the list of all members.
int print_node(Session& session, const std::string& id, const Paging& paging) {
  Printer& out = session.out();
  const Schema& schema = schema_of("node");
  const std::string target = node_target(id);
  const DrawText describe = [&](int& exit) -> std::optional<std::string> {
    const auto node = get_node_details(session, target, exit);
    if (!node) return std::nullopt;
    return describe_node(*node, out);
  };
  const bool describes =
      out.format() == Format::table && out.is_plain_table() && out.options().headers;
  if (paging.watch)
    return describes ? watch_text(session, id, paging.interval, describe)
                     : watch_object(session, schema, paging.interval, target);
  int exit = Exit::ok;
  if (describes) {
    if (const auto text = describe(exit)) out.raw(*text);
  } else if (out.is_table() || out.format() == Format::name) {
    exit = get_object(session, schema, target);
  } else if (const auto node = get_node_details(session, target, exit)) {
    out.object(schema, *node);
  }
  return exit;
}

Command node_list_command() {
  struct Options {
    std::string id, role, state, impl;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "members",
      .summary = "List the members of the cluster, or describe one: its state, work and events",
      .http = "GET /v1/nodes, GET /v1/nodes/{node}",
      .examples = {"goaktctl members", "goaktctl members --state active -o name",
                   "goaktctl members -w", "goaktctl members -o wide", "goaktctl members n2",
                   "goaktctl members self -o yaml"},
      .flags = with_list_flags(
          {{"NODE", &o->id, "the node to describe", false, "@node", true},
           {"--role", &o->role, "only nodes with this role"},
           {"--state", &o->state,
            "only nodes in this state; nodes that have left are listed only with it", false,
            "active|suspect|failed|left|stopping|cordoned|draining|drained|leaving"},
           {"--impl", &o->impl, "only nodes of this implementation: cpp or go", false, "cpp|go"}},
          o->paging),
      .alternatives = {{"NODE"}, {"--role", "--state", "--impl", "--limit", "--all", "--page"}},
      .run = [o](Session& session) -> int {
        if (!o->id.empty()) return print_node(session, o->id, o->paging);
        Query query("/v1/nodes");
        query.add("role", o->role).add("state", o->state).add("impl", o->impl);
        query.add_switch("details", true);
        return print_pages(session, schema_of("node"), query, o->paging);
      },
      .exits = {Exit::not_found},
  };
}

Command ping_command() {
  struct Options {
    std::string id;
    std::int64_t count = 5;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "ping",
      .summary = "Measure the round-trip time to a node",
      .http = "POST /v1/nodes/{node}/ping",
      .examples = {"goaktctl node ping self --count 100"},
      .flags = {{"NODE", &o->id, "the node to ping", false, "@node"},
                {"--count", &o->count, "number of pings"}},
      .run = [o](Session& session) -> int {
        int exit = Exit::ok;
        const auto answer = session.post(node_target(o->id, "/ping"), {{"count", o->count}}, exit);
        if (!answer) return exit;
        std::vector<double> times;
        for (const Json& nanos : answer->items("rttNanos"))
          times.push_back(nanos.number().value_or(0) / 1e9);
        if (!session.out().is_table() || times.empty()) {
          session.out().document(*answer);
          return exit;
        }
        const auto [min, max] = std::minmax_element(times.begin(), times.end());
        const double mean =
            std::accumulate(times.begin(), times.end(), 0.0) / static_cast<double>(times.size());
        session.out().raw(goakt::counted(times.size(), "ping") + "  min " + fine_duration(*min) +
                          "  avg " + fine_duration(mean) + "  max " + fine_duration(*max) + "\n");
        return exit;
      },
      .exits = {Exit::not_found, Exit::unsupported},
      .prints = Prints::document,
      .only_observes = true,
  };
}

Command node_set_command() {
  constexpr std::int64_t kUnchanged = INT64_MIN;

  struct Options {
    std::string id, level;
    std::chrono::milliseconds time{0};
    std::int64_t weight = kUnchanged;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "set",
      .summary = "Change the log level or the weight of a running node",
      .http = "PATCH /v1/nodes/{node}",
      .examples = {"goaktctl node set self --log-level debug --duration 10m",
                   "goaktctl node set self --weight 50"},
      .flags = {{"NODE", &o->id, "the node to change", true, "@node"},
                {"--log-level", &o->level, "new level: debug, info, warn, error or fatal", false,
                 "debug|info|warn|error|fatal"},
                Flag{"--duration", &o->time, "return to the configured log level after this time"}
                    .positive()
                    .needing({"--log-level"}),
                {"--weight", &o->weight,
                 "weight for the placement of new actors, from 0 to 1000; a node starts with 100"}},
      .run = [o](Session& session) -> int {
        if (o->level.empty() && o->weight == kUnchanged)
          return session.usage("--log-level or --weight is required");
        Json body = Json::object();
        if (!o->level.empty()) body["logLevel"] = o->level;
        if (o->time.count() > 0) body["logLevelForMs"] = o->time.count();
        if (o->weight != kUnchanged) body["weight"] = o->weight;
        int exit = Exit::ok;
        const auto node = session.send(
            {"PATCH", node_target(o->id), body.dump(), "application/merge-patch+json", {}}, exit);
        if (node) session.out().object(schema_of("node"), *node);
        return exit;
      },
      .exits = {Exit::not_found, Exit::conflict},
  };
}

}  // namespace

std::vector<Command> node_commands() {
  return {node_list_command(), ping_command(), node_set_command()};
}

}  // namespace goaktctl
