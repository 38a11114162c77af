#include "command.h"
#include "exit_codes.h"
#include "requests/feed.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>

namespace goaktctl {

std::vector<Command> event_commands() {
  struct Options {
    std::vector<std::string> types;
    std::string actor, since;
    std::int64_t limit = 0;
    bool follow = false;
    std::vector<std::string> nodes;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "events",
      .summary = "Show what has recently happened to actors and nodes; -f follows the events",
      .http = "GET /v1/events",
      .examples = {"goaktctl events", "goaktctl events -f -o ndjson",
                   "goaktctl events --since 10m --type actor.suspended",
                   "goaktctl events --actor order-7", "goaktctl events --node self"},
      .flags =
          {{"--actor", &o->actor, "only events of this actor or grain", false, "@receiver"},
           {"--type", &o->types,
            "only events of this type (actor.started, deadletter, ...); repeatable", false,
            "actor.started|actor.stopped|actor.passivated|actor.restarted|actor.suspended|"
            "actor.quarantined|actor.held-off|flow.failed|grain.moved|"
            "actor.reinstated|actor.child-created|actor.relocated|actor.moved|deadletter|node."
            "joined|"
            "node.left|node.failed|node.forgotten|node.state|node.leader-changed|"
            "relocation.started|"
            "relocation.finished|relocation.failed|partitions.lost|placement.changed|operation."
            "changed|"
            "actor.duplicate|finding.raised|finding.cleared|"
            "split-brain.paused|split-brain.down|split-brain.resolved|"
            "store-lease.acquired|store-lease.lost|config.reloaded|dc.changed|dc.role"},
           {"--since", &o->since,
            "only entries since this time: a duration such as 10m, or an RFC 3339 timestamp"},
           {"--limit", &o->limit, "maximum number of stored events to show"},
           {"-f,--follow", &o->follow,
            "print new events; stored ones only with --since or --limit"}},
      .nodes = several_nodes(o->nodes),
      .run = [o](Session& session) -> int {
        std::string types;
        for (const std::string& type : o->types) types += (types.empty() ? "" : ",") + type;
        Query query("/v1/events");
        query.add("type", types).add("actor", actor_or_grain(o->actor));
        if (const auto exit = add_since(session, query, o->since)) return *exit;
        const auto scope = default_to_all_nodes(session, o->nodes, IfStarting::ask_it_alone);
        if (scope && *scope != Exit::partial) return *scope;
        const int printed =
            print_feed(session,
                       {.schema = schema_of("event"),
                        .query = std::move(query),
                        .limit = o->limit,
                        .shows_stored = !o->follow || o->limit > 0 || !o->since.empty(),
                        .follows = o->follow},
                       o->nodes);
        return printed == Exit::ok && scope ? *scope : printed;
      },
      .exits = {Exit::partial},
  }};
}

}  // namespace goaktctl
