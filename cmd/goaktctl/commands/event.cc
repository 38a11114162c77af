#include "command.h"
#include "exit_codes.h"
#include "requests/feed.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>
#include <unistd.h>

namespace goaktctl {

namespace {

struct EventOptions {
  std::vector<std::string> types;
  std::string actor;
  std::string since;
  std::int64_t limit = 0;
  bool follow = false;
  bool once = false;
  std::vector<std::string> nodes;
};

Query event_query(const EventOptions& o) {
  std::string types;
  for (const std::string& type : o.types) types += (types.empty() ? "" : ",") + type;
  Query query("/v1/events");
  return query.add("type", types).add("actor", actor_or_grain(o.actor));
}

int watch_events(Session& session, EventOptions& o) {
  Feed feed{schema_of("event"), event_query(o), o.limit};
  if (const auto exit = add_since(session, feed.query, o.since)) return *exit;
  if (const auto exit = default_to_all_nodes(session, o.nodes)) return *exit;
  feed.follows = o.follow || (is_terminal(STDOUT_FILENO) && !o.once);
  feed.shows_stored = !feed.follows || o.limit > 0 || !o.since.empty();
  return print_feed(session, feed, o.nodes);
}

// The flags that `event watch` and `actor watch` share.
std::vector<Flag> with_watch_flags(std::vector<Flag> flags, EventOptions& o) {
  flags.push_back(
      {"--type", &o.types, "only events of this type (actor.started, deadletter, ...); repeatable",
       false,
       "actor.started|actor.stopped|actor.passivated|actor.restarted|actor.suspended|"
       "actor.quarantined|actor.held-off|"
       "actor.reinstated|actor.child-created|actor.relocated|actor.moved|deadletter|node.joined|"
       "node.left|node.failed|node.state|node.leader-changed|relocation.started|"
       "relocation.finished|relocation.failed|partitions.lost|placement.changed|operation.changed|"
       "actor.duplicate|finding.raised|finding.cleared|"
       "split-brain.paused|split-brain.down|split-brain.resolved|config.reloaded|dc.changed"});
  flags.push_back(
      {"--since", &o.since,
       "include stored events since this time: a duration such as 10m, or an RFC 3339 timestamp"});
  flags.push_back({"--limit", &o.limit, "maximum number of stored events to show"});
  flags.push_back({"-f,--follow", &o.follow, "keep printing new events (default on a terminal)"});
  flags.push_back({"--once", &o.once, "print stored events and exit"});
  flags.push_back(nodes_flag(o.nodes));
  return flags;
}

}  // namespace

std::vector<Command> event_commands() {
  auto events = std::make_shared<EventOptions>();
  auto of_actor = std::make_shared<EventOptions>();
  auto listed = std::make_shared<EventOptions>();
  auto paging = std::make_shared<Paging>(Paging{.page_size = kWholeList, .order = "time"});
  return {
      {
          .noun = "event",
          .verb = "watch",
          .aliases = {"events"},
          .summary = "Follow the events of actors and nodes",
          .http = "GET /v1/events",
          .examples = {"goaktctl events", "goaktctl events -f -o ndjson",
                       "goaktctl events --since 10m --type actor.suspended",
                       "goaktctl events --node self"},
          .flags =
              with_watch_flags({{"--actor", &events->actor,
                                 "only events of this actor or grain/KIND/NAME", false, "@actor"}},
                               *events),
          .run = [events](Session& session) -> int { return watch_events(session, *events); },
          .exits = {Exit::partial},
      },
      {
          .noun = "event",
          .verb = "list",
          .summary = "List the most recent events",
          .http = "GET /v1/events",
          .examples = {"goaktctl event list --type actor.suspended"},
          .flags =
              with_list_flags({{"--type", &listed->types, "only events of this type; repeatable"},
                               {"--actor", &listed->actor,
                                "only events of this actor or grain/KIND/NAME", false, "@actor"},
                               nodes_flag(paging->nodes)},
                              *paging),
          .run = [listed, paging](Session& session) -> int {
            return print_cluster_pages(session, schema_of("event"), event_query(*listed), *paging);
          },
          .exits = {Exit::partial},
      },
      {
          .noun = "actor",
          .verb = "watch",
          .summary = "Follow the lifecycle events of an actor",
          .http = "GET /v1/events?actor=NAME",
          .examples = {"goaktctl actor watch order-7"},
          .flags = with_watch_flags(
              {{"NAME", &of_actor->actor, "name of the actor", true, "@actor"}}, *of_actor),
          .run = [of_actor](Session& session) -> int { return watch_events(session, *of_actor); },
          .exits = {Exit::partial},
      },
  };
}

}  // namespace goaktctl
