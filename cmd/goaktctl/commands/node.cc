#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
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
  return item_target("/v1/nodes", id.empty() ? "self" : plain_id("node", id), rest);
}

int patch_node(Session& session, const std::string& id, const Json& body) {
  int exit = Exit::ok;
  const auto node = session.send(
      {"PATCH", node_target(id), body.dump(), "application/merge-patch+json", {}}, exit);
  if (node) session.out().object(schema_of("node"), *node);
  return exit;
}

Command node_list_command() {
  struct Options {
    std::string role, state, impl;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "list",
      .aliases = {"members", "nodes"},
      .summary = "List nodes",
      .http = "GET /v1/nodes",
      .examples = {"goaktctl members", "goaktctl nodes --state active -o name",
                   "goaktctl members -w", "goaktctl members -o wide"},
      .flags = with_list_flags(
          {{"--role", &o->role, "only nodes with this role"},
           {"--state", &o->state,
            "only nodes in this state; nodes that have left are listed only with it", false,
            "active|suspect|dead|left|stopping|cordoned|draining|drained|leaving"},
           {"--impl", &o->impl, "only nodes of this implementation: cpp or go", false, "cpp|go"}},
          o->paging),
      .run = [o](Session& session) -> int {
        Query query("/v1/nodes");
        query.add("role", o->role).add("state", o->state).add("impl", o->impl);
        query.add_switch("details", true);
        return print_pages(session, schema_of("node"), query, o->paging);
      },
  };
}

Command node_get_command() {
  struct Options {
    std::string id;
    bool watch = false;
    std::chrono::milliseconds interval{2'000};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "get",
      .summary = "Show a node",
      .http = "GET /v1/nodes/{node}",
      .examples = {"goaktctl node get self", "goaktctl node get 10.0.0.4:3320 -o yaml"},
      .flags = {{"ID", &o->id, "id of the node, or self", false, "@node"},
                {"-w,--watch", &o->watch, "refresh until interrupted"},
                {"--interval", &o->interval, "refresh interval of --watch"}},
      .run = [o](Session& session) -> int {
        const std::string target = node_target(o->id);
        return o->watch ? watch_object(session, schema_of("node"), o->interval, target)
                        : get_object(session, schema_of("node"), target);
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
      .flags = {{"ID", &o->id, "id of the node, IP:PORT of its remoting, or self", false, "@node"},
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
        session.out().raw(std::to_string(times.size()) + " pings  min " + fine_duration(*min) +
                          "  avg " + fine_duration(mean) + "  max " + fine_duration(*max) + "\n");
        return exit;
      },
      .exits = {Exit::not_found, Exit::unsupported},
  };
}

Command log_level_command() {
  struct Options {
    std::string id, level;
    std::chrono::milliseconds time{0};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "log-level",
      .summary = "Change the log level of a node, permanently or for a limited time",
      .http = "PATCH /v1/nodes/{node}",
      .examples = {"goaktctl node log-level self debug --for 10m"},
      .flags = {{"ID", &o->id, "id of the node, or self", true, "@node"},
                {"LEVEL", &o->level, "new level: debug, info, warn, error or fatal", true,
                 "debug|info|warn|error|fatal"},
                {"--for", &o->time, "return to the configured level after this time"}},
      .run = [o](Session& session) -> int {
        Json body = {{"logLevel", o->level}};
        if (o->time.count() > 0) body["logLevelForMs"] = o->time.count();
        return patch_node(session, o->id, body);
      },
      .exits = {Exit::not_found},
  };
}

Command weight_command() {
  struct Options {
    std::string id;
    std::int64_t weight = 0;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "node",
      .verb = "weight",
      .summary = "Change the weight of a node for the placement of new actors",
      .http = "PATCH /v1/nodes/{node}",
      .examples = {"goaktctl node weight self 50"},
      .flags = {{"ID", &o->id, "id of the node, or self", true, "@node"},
                {"N", &o->weight, "weight from 0 to 1000; 100 is the default of a node", true}},
      .run = [o](Session& session) -> int {
        return patch_node(session, o->id, {{"weight", o->weight}});
      },
      .exits = {Exit::not_found, Exit::conflict},
  };
}

}  // namespace

std::vector<Command> node_commands() {
  return {node_list_command(), node_get_command(), ping_command(), log_level_command(),
          weight_command()};
}

}  // namespace goaktctl
