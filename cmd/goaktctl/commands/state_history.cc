#include "commands/state_history.h"

#include "exit_codes.h"
#include "goakt/base/formats/percent_encoding.h"
#include "output/text.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

struct HistoryOptions {
  std::string actor, kinds, after, last;
  bool follow = false;
  bool details = false;
  Paging paging;

  // These flags are for readers of events.
  bool wants_only_events() const {
    return actor.empty() || !kinds.empty() || !after.empty() || follow || paging.limit > 0 ||
           paging.all;
  }
};

// Returns all that is known of a failure, which a table would cut off.
std::string failure_details(const Json& entry) {
  constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
      {"First at", "failure.firstTime"},   {"Node", "failure.nodeName"},
      {"Message", "failure.messageType"},  {"Attempt", "failure.attempt"},
      {"Error", "failure.error"},          {"Request", "failure.httpRequest"},
      {"Status", "failure.httpStatus"},    {"Body", "failure.httpBody"},
      {"Request id", "failure.requestId"}, {"Trace id", "failure.traceId"},
      {"Stack", "failure.stack"}};
  constexpr std::size_t kIndent = 14;
  std::string text = "\n" + cell_at(entry, "subject") + " " + cell_at(entry, "status") + " at " +
                     cell_at(entry, "time") + "\n";
  for (const auto& [label, path] : kLabels) {
    const std::string value = entry.text(path);
    std::string margin = "  " + std::string(label) + ":";
    for (std::string_view rest = value; !rest.empty(); margin.clear()) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
      margin.resize(kIndent, ' ');
      text += margin + printable(line) + "\n";
    }
  }
  return text;
}

void print_failure_details(Session& session, std::span<const Json> entries, bool of_all) {
  std::vector<const Json*> failures;
  for (const Json& entry : entries)
    if (entry.find("failure") != nullptr) failures.push_back(&entry);
  for (const Json* const entry : failures)
    if (of_all || entry == failures.back()) session.out().raw(failure_details(*entry));
}

// Says what the rows do not show.
void explain_timeline(Session& session, const Json& timeline, const std::string& id) {
  const std::string grain = goakt::hint_word("grain", id);
  for (const Json& entry : timeline.items("items"))
    if (entry.text("status") == "dead")
      session.info(
          "to retry the dead letter, unless its sender has undone it: goaktctl state retry " +
          goakt::hint_word("message", entry.text("waiting.id")));
  if (timeline.is_true("hasEarlierEvents"))
    session.info("there are earlier events; use --last, or --all for the events alone");
  if (timeline.is_true("hasMorePending"))
    session.info("more may be pending; see goaktctl state messages " + grain);
  if (timeline.count("pending") != 0U) return;
  session.info(timeline.is_true("hasState")
                   ? "nothing is pending, so only a new message makes the grain continue; see "
                     "goaktctl state get " +
                         grain
                   : "nothing is pending, and no state is stored for " + grain);
}

int print_timeline(Session& session, const HistoryOptions& options) {
  const std::string id(plain_grain_id(options.actor));
  Query query(item_target("/v1/state/actors", id, "/timeline"));
  int exit = Exit::ok;
  const auto timeline = session.get(query.add("last", options.last).target(), exit);
  if (!timeline) return exit;
  session.out().list(schema_of("TimelineEntry"), timeline->items("items"));
  if (session.out().is_plain_table() || (session.out().is_table() && options.details))
    print_failure_details(session, timeline->items("items"), options.details);
  if (!session.out().flush()) return Exit::broken_pipe;
  if (session.out().is_table()) explain_timeline(session, *timeline, id);
  return exit;
}

int print_recorded_events(Session& session, HistoryOptions& options) {
  Query query("/v1/state/events");
  query.add("actor", plain_grain_id(options.actor));
  query.add("kind", plain_id("kind", options.kinds)).add("last", options.last);
  const Schema& schema = schema_of("StoredEvent");
  const std::string_view after = plain_id(schema.noun, options.after);
  if (options.follow) return print_stream(session, schema, query.add("after", after));
  options.paging.is_feed = true;
  options.paging.page = after;
  return print_pages(session, schema, query, options.paging);
}

}  // namespace

Command state_history_command() {
  auto o = std::make_shared<HistoryOptions>();
  return {
      .noun = "state",
      .verb = "history",
      .summary =
          "Show the events, failures and pending work of a grain, or the events of all grains",
      .http = "GET /v1/state/actors/{id}/timeline, GET /v1/state/events",
      .examples = {"goaktctl state history", "goaktctl state history account/4711",
                   "goaktctl state history account/4711 --last 10 --details",
                   "goaktctl state history --kind account --after 0 -o ndjson"},
      .flags =
          {{"GRAIN", &o->actor,
            "KIND/NAME of the grain; with --after, --follow, --limit or --all, only its events",
            false, "@state"},
           Flag{"--details", &o->details,
                "print the response and the stack of each failure, and not only of the last"}
               .needing({"GRAIN"})
               .excluding({"--kind", "--after", "--follow", "--limit", "--all"}),
           {"--kind", &o->kinds, "only the events of these kinds, separated by commas", false,
            "@grain-kind"},
           {"--after", &o->after,
            "begin after this cursor; exit with 3 if the next events have expired"},
           Flag{"--last", &o->last, "without --after, begin this many events before the end"}
               .excluding({"--after"}),
           {"-f,--follow", &o->follow, "print new events until interrupted"},
           Flag{"--limit", &o->paging.limit, "maximum number of events, without --follow"}
               .excluding({"--follow"}),
           Flag{"--all", &o->paging.all, "show all events; tables stop at 10 000 rows otherwise"}
               .excluding({"--limit", "--follow"})},
      .run = [o](Session& session) -> int {
        return o->wants_only_events() ? print_recorded_events(session, *o)
                                      : print_timeline(session, *o);
      },
      .exits = {Exit::not_found},
  };
}

}  // namespace goaktctl
