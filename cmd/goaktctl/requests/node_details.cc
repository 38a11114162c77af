#include "requests/node_details.h"

#include "goakt/base/formats/percent_encoding.h"
#include "requests/metric_text.h"
#include "requests/query.h"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

// A list, or the reason why it is unknown.
using NodeDetail = tl::expected<std::vector<Json>, std::string>;

constexpr std::size_t kDescribedEvents = 10;

// The routine events of single actors would displace these within seconds.
constexpr std::string_view kEventsOfNode =
    "node.state,node.joined,node.left,node.failed,node.forgotten,node.leader-changed,"
    "relocation.started,relocation.finished,relocation.failed,partitions.lost,"
    "split-brain.paused,split-brain.down,split-brain.resolved,store-lease.acquired,"
    "store-lease.lost,finding.raised,finding.cleared,operation.changed,config.reloaded,dc.role,"
    "actor.quarantined";
// In these, the member "actor" is the name of another node.
constexpr std::string_view kEventsAboutMembers =
    "node.joined,node.left,node.failed,node.forgotten,node.leader-changed,"
    "relocation.started,relocation.finished,relocation.failed";

tl::unexpected<std::string> unknown_because(const goakt::admin::CallFailure& failure) {
  return tl::unexpected((failure.detail.empty() ? failure.title : failure.detail) + " (" +
                        failure.code + ")");
}

// Unlike the lists of actors and grains, the metrics have the same size however many there are.
NodeDetail read_running_kinds(Session& session, const std::string& id) {
  Query query("/metrics?names=goakt_actors,goakt_grains");
  const auto response = session.client().get(query.add("node", id).target());
  if (!response) return unknown_because(response.error());
  std::vector<Json> kinds;
  for (const Json& sample : read_metrics(response->body))
    if (const std::uint64_t count = sample.count("value").value_or(0); count != 0)
      kinds.push_back(Json{{"name", sample.text("labels.kind")},
                           {"type", sample.text("name") == "goakt_grains" ? "grain" : "actor"},
                           {"count", count}});
  return kinds;
}

// A node knows its singletons without a search. Further pages would make each refresh expensive.
NodeDetail read_singletons(Session& session, const std::string& id) {
  Query query("/v1/actors?limit=1000");
  query.add("filter", "singleton=true").add("node", id);
  const auto page = Session::parse(session.client().get(query.target()));
  if (!page) return unknown_because(page.error());
  if (!page->text("next").empty())
    return tl::unexpected(std::string("the node has too many actors; see goaktctl ls --singleton"));
  std::vector<Json> singletons;
  for (const Json& actor : page->items("items"))
    singletons.push_back(
        Json{{"name", actor.text("name")}, {"actorKind", actor.text("actorKind")}});
  return singletons;
}

NodeDetail read_events(Session& session, const Query& query) {
  const auto list = Session::parse(session.client().get(query.target()));
  if (!list) return unknown_because(list.error());
  const auto items = list->items("items");
  return std::vector<Json>(items.begin(), items.end());
}

NodeDetail read_own_events(Session& session, const std::string& id) {
  Query query("/v1/events");
  query.add("type", kEventsOfNode).add("limit", std::int64_t{kDescribedEvents});
  return read_events(session, query.add("node", id));
}

NodeDetail read_events_about(Session& session, const Json& node) {
  Query query("/v1/events?limit=1000");
  NodeDetail events = read_events(session, query.add("type", kEventsAboutMembers));
  if (!events) return events;
  std::erase_if(*events, [&](const Json& event) {
    return event.text("actor") != node.text("name") && event.text("actor") != node.text("id");
  });
  if (events->size() > kDescribedEvents)
    events->erase(events->begin(), events->end() - std::ptrdiff_t{kDescribedEvents});
  return events;
}

// Explains why a node cannot be asked what runs on it.
std::string why_work_is_unknown(const Json& node) {
  if (node.find("problem")) return node.text("problem");
  if (node.text("state") == "left") return "the node has left the cluster";
  if (node.text("impl") != "go") return "the node does not serve the admin API to other members";
  return "GoAkt (Go) does not report this; see goaktctl ls --node " +
         goakt::hint_word("node", node.text("name"));
}

}  // namespace

std::optional<Json> get_node_details(Session& session, std::string_view target, int& exit) {
  auto node = session.get(target, exit);
  if (!node) return std::nullopt;
  const auto add = [&node](const char* key, NodeDetail detail) {
    if (detail)
      node->set(key, std::move(*detail));
    else
      (*node)["unavailable"].set(key, detail.error());
  };
  const std::string id = node->text("id");
  // Only the node itself reports its version. Without one, further requests would fail or time out.
  const bool has_responded = node->find("version") != nullptr;
  if (has_responded && node->text("state") != "starting") {
    add("kinds", read_running_kinds(session, id));
    add("singletons", read_singletons(session, id));
  } else {
    for (const char* key : {"kinds", "singletons"})
      add(key, tl::unexpected(why_work_is_unknown(*node)));
  }
  add("events", has_responded ? read_own_events(session, id) : read_events_about(session, *node));
  return node;
}

}  // namespace goaktctl
