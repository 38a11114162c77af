#include "command.h"
#include "exit_codes.h"
#include "interrupt.h"
#include "requests/event_cursors.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>
#include <thread>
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
  return query.add("type", types).add("actor", plain_name(o.actor));
}

// An actor's events are on all nodes that have run it, so all are asked unless the user chose some.
// Returns nothing for the node of the endpoint.
std::vector<std::string> nodes_with_events(Session& session, const EventOptions& o) {
  if (o.actor.empty() || !o.nodes.empty() || !session.settings().text("node").empty())
    return o.nodes;
  const bool is_clustered = session.client().get("/v1/cluster").has_value();
  return is_clustered ? std::vector<std::string>{"all"} : std::vector<std::string>();
}

void print_event(Session& session, const Schema& schema, const Json& event) {
  const bool is_gap = event.text("type") == "gap";
  if (is_gap) session.info(gap_text(event));
  if (!is_gap || !session.out().is_table()) print_stream_object(session, schema, event);
}

// Prints the stored events of several nodes and then, if `follows`, new ones until interrupted.
int print_events_of_nodes(Session& session, const EventOptions& o,
                          const std::vector<std::string>& nodes, const Query& query, bool follows) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kInterval{1'000};
  const Schema schema = with_node_column(schema_of("event"));
  const bool shows_stored = !follows || o.limit > 0 || !o.since.empty();
  Query first = query;
  first.add("limit", !shows_stored ? 1 : o.limit > 0 ? o.limit : kWholeList);
  int exit = Exit::ok;
  const auto responses = get_from_nodes(session, std::move(first), nodes, exit);
  if (!responses) return exit;
  EventCursors cursors;
  auto events = cursors.take(*responses);
  if (!shows_stored) events.clear();
  if (o.limit > 0 && events.size() > static_cast<std::size_t>(o.limit))
    events.erase(events.begin(), events.end() - o.limit);
  std::string missing = missing_text(*responses);
  if (!missing.empty()) session.info(missing);
  if (!follows) {
    session.out().list(schema, events);
    return exit;
  }
  exit_with_reader();
  auto last_response = Clock::now();
  for (;;) {
    for (const Json& event : events) print_event(session, schema, event);
    if (!session.out().flush()) return Exit::broken_pipe;
    std::this_thread::sleep_for(kInterval);
    Query next = event_query(o);
    next.add("after", cursors.text()).add("limit", kWholeList);
    const auto latest = try_nodes(session, std::move(next), nodes);
    if (!latest) {
      // The node of the endpoint may restart.
      const bool is_temporary = latest.error().exit == Exit::unreachable;
      const auto timeout = session.settings().duration("timeout");
      if (!is_temporary || Clock::now() - last_response > timeout)
        return session.report(latest.error());
      events.clear();
      continue;
    }
    last_response = Clock::now();
    events = cursors.take(*latest);
    // Reports changes only: a node that has stopped would be reported every second.
    if (const std::string now = missing_text(*latest); now != missing) {
      if (!now.empty()) session.info(now);
      missing = now;
    }
  }
}

int watch_events(Session& session, const EventOptions& o) {
  Query query = event_query(o);
  if (const auto exit = add_since(session, query, o.since)) return *exit;
  const bool follows = o.follow || (is_terminal(STDOUT_FILENO) && !o.once);
  if (const auto nodes = nodes_with_events(session, o); !nodes.empty())
    return print_events_of_nodes(session, o, nodes, query, follows);
  if (follows) {
    if (o.limit > 0) query.add("limit", o.limit);
    return print_stream(session, schema_of("event"), std::move(query));
  }
  Paging paging{.page_size = kWholeList};
  paging.limit = o.limit;
  return print_pages(session, schema_of("event"), query, paging);
}

// The flags that `event watch` and `actor watch` share.
std::vector<Flag> with_watch_flags(std::vector<Flag> flags, EventOptions& o) {
  flags.push_back(
      {"--type", &o.types, "only events of this type (actor.started, deadletter, ...); repeatable",
       false,
       "actor.started|actor.stopped|actor.passivated|actor.restarted|actor.suspended|"
       "actor.reinstated|actor.child-created|actor.relocated|actor.moved|deadletter|node.joined|"
       "node.left|node.failed|node.state|node.leader-changed|relocation.started|"
       "relocation.finished|relocation.failed|partitions.lost|placement.changed|operation.changed|"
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
  auto paging = std::make_shared<Paging>(Paging{.page_size = kWholeList});
  return {
      {
          .noun = "event",
          .verb = "watch",
          .aliases = {"events"},
          .summary = "Follow the events of a node",
          .http = "GET /v1/events",
          .examples = {"goaktctl events", "goaktctl events -f -o ndjson",
                       "goaktctl events --since 10m --type actor.suspended",
                       "goaktctl events --nodes all"},
          .flags = with_watch_flags(
              {{"--actor", &events->actor, "only events of this actor", false, "@actor"}}, *events),
          .run = [events](Session& session) -> int { return watch_events(session, *events); },
          .exits = {Exit::partial},
      },
      {
          .noun = "event",
          .verb = "list",
          .summary = "List the most recent events of a node",
          .http = "GET /v1/events",
          .examples = {"goaktctl event list --type actor.suspended"},
          .flags = with_list_flags(
              {{"--type", &listed->types, "only events of this type; repeatable"},
               {"--actor", &listed->actor, "only events of this actor", false, "@actor"}},
              *paging),
          .run = [listed, paging](Session& session) -> int {
            Paging of_nodes = *paging;
            of_nodes.nodes = nodes_with_events(session, *listed);
            of_nodes.order = "time";
            return print_pages(session, schema_of("event"), event_query(*listed), of_nodes);
          },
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
