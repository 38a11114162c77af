#include "command.h"
#include "exit_codes.h"
#include "requests/nodes.h"
#include "requests/operation.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <map>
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
      .summary = "List the most recent dead letters",
      .http = "GET /v1/deadletters",
      .examples = {"goaktctl deadletter list", "goaktctl deadletter list --to order-7 -o json",
                   "goaktctl deadletter list --node self", "goaktctl deadletter list -w"},
      .flags = with_list_flags(
          {{"--to", &o->to, "only messages sent to this actor or grain", false, "@receiver"},
           {"--from", &o->from, "only messages sent by this actor or grain", false, "@receiver"},
           {"--type", &o->type, "only messages of this type", false, "@type"},
           {"--reason", &o->reason, "only dead letters whose reason contains this text"},
           {"--since", &o->since,
            "only entries since this time: a duration such as 10m, or an RFC 3339 timestamp"}},
          o->paging),
      .nodes = several_nodes(o->paging.nodes),
      .run = [o](Session& session) -> int {
        Query query("/v1/deadletters");
        query.add("to", actor_or_grain(o->to)).add("from", actor_or_grain(o->from));
        query.add("type", o->type).add("reason", o->reason);
        if (const auto exit = add_since(session, query, o->since)) return *exit;
        const int exit = print_cluster_pages(session, schema_of("deadletter"), query, o->paging);
        // A reason is the text of any error, so a misspelt one cannot be refused.
        if (exit == Exit::ok && !o->reason.empty() && session.out().is_empty() &&
            !session.out().unknown_column())
          session.info("no dead letter matches; for the reasons, see goaktctl deadletter stats");
        return exit;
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

// Adds up the statistics of several nodes.
Json sum_of_stats(const std::vector<Json>& all) {
  Json sum = {{"kind", "DeadLetterStats"}, {"nodes", Json::array()}};
  for (const Json& stats : all) {
    sum["nodes"].push_back(stats.text("node"));
    for (const char* key : {"total", "kept"})
      sum.set(key, sum.count(key).value_or(0) + stats.count(key).value_or(0));
  }
  for (const auto& [key, label] :
       {std::pair{"byReason", "reason"}, {"byType", "type"}, {"byReceiver", "to"}}) {
    std::map<std::string, std::uint64_t> counts;
    for (const Json& stats : all)
      for (const Json& entry : stats.items(key))
        counts[entry.text(label)] += entry.count("count").value_or(0);
    sum.set(key, Json::array());
    for (const auto& [name, count] : counts) sum[key].push_back({{label, name}, {"count", count}});
  }
  return sum;
}

std::optional<Json> fetch_stats(Session& session, const std::vector<std::string>& nodes,
                                int& exit) {
  const Query query("/v1/deadletters/stats");
  if (nodes.empty()) return session.get(query.target(), exit);
  const auto responses = get_from_nodes(session, query, nodes, exit);
  if (!responses) return std::nullopt;
  if (!responses->missing.empty()) to_stderr(missing_text(*responses));
  return sum_of_stats(responses->documents);
}

Command stats_command() {
  auto nodes = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "deadletter",
      .verb = "stats",
      .summary = "Count dead letters by reason, receiver and type",
      .http = "GET /v1/deadletters/stats",
      .examples = {"goaktctl deadletter stats"},
      .nodes = several_nodes(*nodes),
      .run = [nodes](Session& session) -> int {
        if (const auto exit = default_to_all_nodes(session, *nodes)) return *exit;
        int exit = Exit::ok;
        const auto stats = fetch_stats(session, *nodes, exit);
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
      .exits = {Exit::partial},
      .prints = Prints::document,
  };
}

// Each member replays the letters that it keeps, in an operation of its own.
int replay_in_cluster(Session& session, const std::vector<std::string>& ids) {
  int exit = Exit::ok;
  const auto kept =
      get_from_nodes(session, Query("/v1/deadletters").add("limit", kWholeList), {"all"}, exit);
  if (!kept) return exit;
  if (!kept->missing.empty()) to_stderr(missing_text(*kept));
  std::map<std::string, std::string> node_by_id;
  for (const Json& letter : kept->items()) node_by_id[letter.text("id")] = letter.text("node");
  // Unknown ids go to the node of the endpoint, which reports them as failed items.
  std::map<std::string, std::vector<std::string>> ids_by_node;
  for (const std::string& id : ids) ids_by_node[node_by_id[id]].push_back(id);
  const bool is_dry_run = session.settings().on("dry-run");
  std::vector<Json> results;
  bool has_succeeded = false;
  for (const auto& [node, own_ids] : ids_by_node) {
    const Json body = {{"ids", own_ids}};
    int own_exit = Exit::ok;
    auto result = session.document(
        session.client().post(Query("/v1/deadletters/replay").add("node", node).target(),
                              body.dump(), "application/json"),
        own_exit);
    if (result && !is_dry_run && !session.settings().on("detach"))
      own_exit = await_operation(session, *result);
    if (result) results.push_back(*std::move(result));
    has_succeeded = has_succeeded || own_exit == Exit::ok;
    exit = worse(exit, own_exit);
  }
  if (!results.empty()) session.out().list(schema_of(is_dry_run ? "plan" : "op"), results);
  return has_succeeded && exit != Exit::ok ? Exit::partial : exit;
}

Command replay_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "deadletter",
      .verb = "replay",
      .summary = "Send stored dead letters again",
      .http = "POST /v1/deadletters/replay",
      .examples =
          {"goaktctl deadletter replay 17 18",
           "goaktctl deadletter list --to order-7 -o name | xargs -r goaktctl deadletter replay"},
      .flags = {{"ID", ids.get(), "ids of dead letters; see goaktctl deadletter list", true,
                 "@deadletter"}},
      .run = [ids](Session& session) -> int {
        std::vector<std::string> nodes;
        if (const auto exit = default_to_all_nodes(session, nodes)) return *exit;
        if (!nodes.empty()) return replay_in_cluster(session, *ids);
        return start_operation(session, "/v1/deadletters/replay", {{"ids", *ids}});
      },
      .exits = {Exit::not_found, Exit::wait_timeout, Exit::impossible, Exit::partial},
  };
}

}  // namespace

std::vector<Command> deadletter_commands() {
  return {deadletter_list_command(), stats_command(), replay_command()};
}

}  // namespace goaktctl
