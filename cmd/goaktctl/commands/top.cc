#include "command.h"
#include "commands/node_description.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "requests/watch.h"
#include "session.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <unistd.h>
#include <utility>

namespace goaktctl {

namespace {

struct TopOptions {
  std::string by = "rate";
  std::int64_t rows = 20;
  std::vector<std::string> nodes;
  std::chrono::milliseconds interval{2'000};
  bool once = false;
};

// The busiest actors of one or several nodes.
struct Top {
  std::vector<Json> rows;
  std::uint64_t actors = 0;
  std::uint64_t grains = 0;
  std::string work;     // see work_of_nodes()
  std::string missing;  // a line for each node that has not returned its actors
};

// The member by which the rows are sorted.
std::string_view sort_member(std::string_view by) {
  if (by == "rate") return "ratePerSecond";
  if (by == "work") return "workers";
  if (by == "latency") return "waitSeconds";
  if (by == "deadletters") return "deadLetters";
  if (by == "mailbox") return "metrics.mailbox";
  if (by == "processed") return "metrics.processed";
  return by == "failures" ? "metrics.failures" : "metrics.restarts";
}

// A line for each of the nodes with the highest loads. More would leave no room for the actors.
std::string work_of_nodes(std::vector<Json> documents) {
  constexpr std::size_t kShownNodes = 5;
  std::ranges::stable_sort(documents, std::greater(),
                           [](const Json& one) { return one.number("work.load").value_or(-1); });
  std::string text;
  for (std::size_t i = 0; i < std::min(documents.size(), kShownNodes); ++i)
    text += cell_at(documents[i], "node") + ": " + describe_work(documents[i]) + "\n";
  if (documents.size() > kShownNodes)
    text +=
        "and " + std::to_string(documents.size() - kShownNodes) + " more; see goaktctl members\n";
  return text;
}

// A node takes two samples with `window` between them, because rates need both, and then responds.
std::optional<Top> fetch_top(Session& session, const TopOptions& o,
                             std::chrono::milliseconds window, int& exit) {
  session.client().set_timeout(std::max(session.settings().duration("timeout"), 2 * window));
  Query query("/v1/top");
  query.add("by", o.by).add("rows", o.rows).add("windowMs", window.count());
  if (o.nodes.empty()) {
    const auto response = session.get(query.target(), exit);
    if (!response) return std::nullopt;
    const auto items = response->items("items");
    return Top{{items.begin(), items.end()},
               response->count("actors").value_or(0),
               response->count("grains").value_or(0),
               work_of_nodes(std::vector<Json>(1, *response)),
               {}};
  }
  const auto responses = get_from_nodes(session, std::move(query), o.nodes, exit);
  if (!responses) return std::nullopt;
  Top top{responses->items(), 0, 0, work_of_nodes(responses->documents), missing_text(*responses)};
  for (const Json& one : responses->documents) {
    top.actors += one.count("actors").value_or(0);
    top.grains += one.count("grains").value_or(0);
  }
  const std::string_view member = sort_member(o.by);
  std::ranges::stable_sort(top.rows, std::greater(), [member](const Json& row) {
    return std::pair(row.number(member).value_or(0), row.number("ratePerSecond").value_or(0));
  });
  if (top.rows.size() > static_cast<std::size_t>(o.rows))
    top.rows.resize(static_cast<std::size_t>(o.rows));
  return top;
}

Schema top_schema(const TopOptions& o) {
  const Schema& schema = schema_of("ActorRate");
  return o.nodes.empty() ? schema : with_node_column(schema);
}

int print_top(Session& session, const TopOptions& o) {
  int exit = Exit::ok;
  // A rate that is only shown needs no longer sample than that of `get`.
  const bool sorts_by_rate = o.by == "rate" || o.by == "latency";
  const std::chrono::milliseconds window(sorts_by_rate ? 1'000 : 200);
  const auto top = fetch_top(session, o, std::min(o.interval, window), exit);
  if (!top) return exit;
  if (o.by == "work" && session.out().is_table() && session.out().options().headers)
    session.out().raw(top->work + "\n");
  session.out().list(top_schema(o), top->rows);
  if (!top->missing.empty()) to_stderr(top->missing);
  return exit;
}

std::string totals_of(const Top& top) {
  return "actors " + short_number(static_cast<double>(top.actors)) +
         (top.grains == 0 ? "" : "   grains " + short_number(static_cast<double>(top.grains)));
}

int watch_top(Session& session, const TopOptions& o) {
  // Most of the interval is spent in the request, while the node measures.
  const auto window = std::min(o.interval, std::chrono::milliseconds(4'000));
  const std::string title = "top by " + o.by + "   every " +
                            short_duration(std::chrono::duration<double>(o.interval).count());
  return watch_text(session, title, o.interval - window,
                    [&](int& exit) -> std::optional<std::string> {
                      const auto top = fetch_top(session, o, window, exit);
                      if (!top) return std::nullopt;
                      return totals_of(*top) + "\n" + top->work + "\n" +
                             session.out().table(top_schema(o), top->rows) +
                             (top->missing.empty() ? "" : "\n" + top->missing + "\n");
                    });
}

}  // namespace

std::vector<Command> top_commands() {
  auto o = std::make_shared<TopOptions>();
  return {{
      .noun = "top",
      .summary = "Show the busiest actors and grains, refreshed live on a terminal",
      .http = "GET /v1/top",
      .examples = {"goaktctl top", "goaktctl top --sort mailbox --limit 5 --once",
                   "goaktctl top --sort latency --columns NAME,WAIT,MAILBOX",
                   "goaktctl top --sort work --once", "goaktctl top --node self",
                   "goaktctl top --once -o json"},
      .flags = {{"--sort", &o->by,
                 "sort by rate, work (the time of workers that it takes), mailbox, latency "
                 "(estimated time in the mailbox), processed, "
                 "failures, restarts or deadletters",
                 false, "rate|work|mailbox|latency|processed|failures|restarts|deadletters"},
                {"--limit", &o->rows, "number of actors to show"},
                {"--interval", &o->interval, "refresh interval"},
                {"--once", &o->once,
                 "print one sample and exit (default if stdout is not a terminal)"}},
      .nodes = several_nodes(o->nodes),
      .run = [o](Session& session) -> int {
        if (const auto exit = default_to_all_nodes(session, o->nodes)) return *exit;
        const bool is_live = session.out().is_table() && is_terminal(STDOUT_FILENO) && !o->once;
        return is_live ? watch_top(session, *o) : print_top(session, *o);
      },
      .exits = {Exit::unsupported, Exit::partial},
  }};
}

}  // namespace goaktctl
