#include "command.h"
#include "exit_codes.h"
#include "requests/nodes.h"
#include "requests/operation.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

Command deadletter_list_command() {
  struct Options {
    std::string to, from, type, reason, since;
    Paging paging{.page_size = kWholeList, .order = "time"};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "deadletter",
      .verb = "list",
      .aliases = {"dead-letters"},
      .summary = "List the most recent dead letters",
      .http = "GET /v1/deadletters",
      .examples = {"goaktctl dead-letters", "goaktctl dead-letters --to order-7 -o json",
                   "goaktctl dead-letters --nodes all", "goaktctl dead-letters -w"},
      .flags = with_list_flags(
          {{"--to", &o->to, "only messages sent to this actor", false, "@actor"},
           {"--from", &o->from, "only messages sent by this actor", false, "@actor"},
           {"--type", &o->type, "only messages of this type", false, "@type"},
           {"--reason", &o->reason, "only dead letters with this reason"},
           {"--since", &o->since,
            "only entries since this time: a duration such as 10m, or an RFC 3339 timestamp"},
           nodes_flag(o->paging.nodes)},
          o->paging),
      .run = [o](Session& session) -> int {
        Query query("/v1/deadletters");
        query.add("to", plain_name(o->to)).add("from", plain_name(o->from));
        query.add("type", o->type).add("reason", o->reason);
        if (const auto exit = add_since(session, query, o->since)) return *exit;
        return print_pages(session, schema_of("deadletter"), query, o->paging);
      },
      .exits = {Exit::partial},
  };
}

// Prints an array of the response, whose items are {LABEL, "count"}, as a table.
void print_counts(Session& session, const Json& stats, const char* title, const char* key,
                  const char* label) {
  std::vector<Json> rows;
  for (const Json& entry : stats.items(key))
    rows.push_back({{"name", entry.text(label, "-")}, {"count", entry.count("count").value_or(0)}});
  if (rows.empty()) return;
  session.out().raw(std::string("\n") + title + "\n");
  session.out().list(schema_of("count"), rows);
}

Command stats_command() {
  return {
      .noun = "deadletter",
      .verb = "stats",
      .summary = "Count dead letters by reason, receiver and type",
      .http = "GET /v1/deadletters/stats",
      .examples = {"goaktctl deadletter stats"},
      .run = [](Session& session) -> int {
        int exit = Exit::ok;
        const auto stats = session.get("/v1/deadletters/stats", exit);
        if (!stats) return exit;
        if (!session.out().is_plain_table()) {
          session.out().document(*stats);
          return exit;
        }
        std::vector<Json> totals;
        for (const char* key : {"total", "kept"})
          if (const Json* value = stats->find(key))
            totals.push_back({{"name", key}, {"count", *value}});
        session.out().list(schema_of("count"), totals);
        print_counts(session, *stats, "by reason", "byReason", "reason");
        print_counts(session, *stats, "by receiver", "byReceiver", "to");
        print_counts(session, *stats, "by type", "byType", "type");
        return exit;
      },
  };
}

Command replay_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "deadletter",
      .verb = "replay",
      .summary = "Send stored dead letters again",
      .http = "POST /v1/deadletters/replay",
      .examples = {"goaktctl deadletter replay 17 18",
                   "goaktctl dead-letters --to order-7 -o name | xargs goaktctl deadletter replay"},
      .flags = {{"ID", ids.get(), "ids of dead letters; see goaktctl dead-letters", true,
                 "@deadletter"}},
      .run = [ids](Session& session) -> int {
        Json body = {{"ids", Json::array()}};
        for (const std::string& id : *ids) body["ids"].push_back(plain_id("deadletter", id));
        return start_operation(session, "/v1/deadletters/replay", body);
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

}  // namespace

std::vector<Command> deadletter_commands() {
  return {deadletter_list_command(), stats_command(), replay_command()};
}

}  // namespace goaktctl
