#include "requests/feed.h"

#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "interrupt.h"
#include "requests/event_cursors.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/stream.h"

#include <chrono>
#include <utility>

namespace goaktctl {

namespace {

void print_event(Session& session, const Schema& schema, const Json& event) {
  const bool is_gap = event.text("type") == "gap";
  if (is_gap) session.info(gap_text(event));
  if (!is_gap || !session.out().is_table()) print_stream_object(session, schema, event);
}

// Prints the stored items of several nodes and then, if the feed is followed, new ones until
// interrupted.
int poll_feed(Session& session, const Feed& feed, const std::vector<std::string>& nodes) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kInterval{1'000};
  const Schema schema = with_node_column(feed.schema, feed.node_member);
  if (feed.follows && !has_chosen_columns(session, schema)) return Exit::usage;
  Query first = feed.query;
  first.add("limit", !feed.shows_stored ? 1 : feed.limit > 0 ? feed.limit : kWholeList);
  int exit = Exit::ok;
  const auto responses = get_from_nodes(session, std::move(first), nodes, exit, feed.about);
  if (!responses) return exit;
  EventCursors cursors(feed.time_member, feed.node_member);
  auto events = cursors.take(*responses);
  if (!feed.shows_stored) events.clear();
  if (feed.limit > 0 && events.size() > static_cast<std::size_t>(feed.limit))
    events.erase(events.begin(), events.end() - feed.limit);
  std::string missing = missing_text(*responses);
  if (!missing.empty()) to_stderr(missing);
  if (!feed.follows) {
    session.out().list(schema, events);
    return exit;
  }
  exit_with_reader();
  auto last_response = Clock::now();
  for (goakt::PollLoop poll(kInterval);;) {
    for (const Json& event : events) print_event(session, schema, event);
    if (!session.out().flush()) return Exit::broken_pipe;
    poll.pause();
    Query next = feed.query;
    next.add("after", cursors.text()).add("limit", kWholeList);
    const auto latest = try_nodes(session, std::move(next), nodes);
    if (!latest) {
      // The node of the endpoint may restart.
      const bool is_temporary = latest.error().exit == Exit::not_applied;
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
      if (!now.empty()) to_stderr(now);
      missing = now;
    }
  }
}

}  // namespace

int print_feed(Session& session, const Feed& feed, std::vector<std::string> nodes) {
  // Streams are not forwarded, so another node is polled.
  if (const std::string node = session.node(); feed.follows && !node.empty() && node != "self")
    nodes = {node};
  if (!nodes.empty()) return poll_feed(session, feed, nodes);
  if (!feed.follows)
    return print_pages(session, feed.schema, feed.query,
                       {.page_size = kWholeList, .limit = feed.limit});
  Query query = feed.query;
  if (feed.limit > 0) query.add("limit", feed.limit);
  return print_stream(session, feed.schema, std::move(query));
}

}  // namespace goaktctl
