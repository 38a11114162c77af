#include "command.h"
#include "exit_codes.h"
#include "requests/feed.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>
#include <unistd.h>

namespace goaktctl {

std::vector<Command> log_commands() {
  struct Options {
    std::string level, logger, grep, since;
    std::int64_t limit = 100;
    bool follow = false;
    std::vector<std::string> nodes;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "logs",
      .summary = "Show the most recent log lines of a node; -f follows the log",
      .http = "GET /v1/logs",
      .examples = {"goaktctl logs", "goaktctl logs -f --level warn", "goaktctl logs --node all",
                   "goaktctl logs --grep timeout -o ndjson"},
      .flags = {{"--level", &o->level, "minimum level: debug, info, warn, error or fatal", false,
                 "debug|info|warn|error|fatal"},
                {"--logger", &o->logger, "only lines of this logger (actor, audit, cluster, ...)"},
                {"--grep", &o->grep, "only lines that contain this text"},
                {"--since", &o->since,
                 "only entries since this time: a duration such as 10m, or an RFC 3339 timestamp"},
                {"--limit", &o->limit, "maximum number of stored lines to show"},
                {"-f,--follow", &o->follow, "keep printing new lines"}},
      .nodes = several_nodes(o->nodes, DefaultNodes::endpoint),
      .run = [o](Session& session) -> int {
        Query query("/v1/logs");
        query.add("level", o->level).add("logger", o->logger).add("grep", o->grep);
        if (const auto exit = add_since(session, query, o->since)) return *exit;
        // The member "node" of a line is the node that the line is about.
        return print_feed(session,
                          {.schema = schema_of("log"),
                           .query = std::move(query),
                           .limit = o->limit,
                           .shows_stored = !o->follow || o->limit > 0,
                           .follows = o->follow,
                           .time_member = "ts",
                           .node_member = "loggedBy",
                           .about = About::nodes},
                          o->nodes);
      },
      .exits = {Exit::partial},
  }};
}

}  // namespace goaktctl
