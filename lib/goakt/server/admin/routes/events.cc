#include "goakt/node/operations/local_node.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/actor_selector.h"
#include "goakt/server/admin/resources/ring_source.h"
#include "goakt/server/admin/resources/selection.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>

namespace goakt::admin {

namespace {

struct EventFilter {
  std::string types;
  ActorSelector actor;
  std::optional<WallTime> since;

  bool matches(const telemetry::EventRecord& event) const {
    return list_contains(event.type, types) && actor.matches(event.actor) &&
           (!since || event.time >= *since);
  }
};

Json event_json(const telemetry::EventRecord& event, const operations::LocalNode& node,
                telemetry::EventLog& events, Role role) {
  Json json;
  json.set("id", events.id_text(event.id)).set("time", time_text(event.time));
  json.set("node", node.name()).set("type", event.type);
  if (!event.actor.empty()) json.set("actor", event.actor);
  if (std::string reason = with_visible_error(event.reason, event.error, role); !reason.empty())
    json.set("reason", std::move(reason));
  if (!event.data.empty()) json.set_raw("data", event.data);
  return json;
}

// Streams events: after the one that the client has received last, if it says so, otherwise
// beginning with as many past events as it asks for.
HandlerResult follow(const Request& request, const operations::LocalNode& node,
                     telemetry::EventLog& events, StreamPump& pump, EventFilter filter) {
  const auto print = [&node, &events, filter, role = request.role](
                         const Numbered<telemetry::EventRecord>& event, StreamBatch& batch) {
    if (filter.matches(event.value))
      batch.put(event_json(event.value, node, events, role), events.id_text(event.id),
                event.value.type);
  };
  const auto events_after = [&](std::uint64_t id) {
    return ring_source<telemetry::EventRecord>(
        {.after = id,
         .read = std::bind_front(&telemetry::EventLog::after, &events),
         .print = print});
  };
  if (const std::string_view last = request.header("last-event-id"); !last.empty()) {
    if (const auto id = events.parse_id(last)) return pump.respond(request, events_after(*id));
    return pump.respond(request, events_after(0), [](ObjectWriter& writer) {
      const Json gap{{"type", "gap"}, {"reason", "the id belongs to another run of the node"}};
      writer.put(gap.dump(), {}, "gap");
    });
  }
  std::uint64_t after = events.last_id();
  if (filter.since || request.has_query("limit")) {
    const auto limit = query_number(request, "limit", INT64_MAX, 1, INT64_MAX);
    if (!limit) return problem(limit.error());
    const auto kept = events.kept();
    std::int64_t taken = 0;
    for (auto it = kept.rbegin(); it != kept.rend() && taken < *limit; ++it) {
      if (!filter.matches(*it)) continue;
      ++taken;
      after = it->id - 1;
    }
  }
  // Without the id, a client that loses the connection before the first event would miss others.
  return pump.respond(request, events_after(after),
                      [&](ObjectWriter& writer) { writer.put_heartbeat(events.id_text(after)); });
}

HandlerResult stored_events(const Request& request, const operations::LocalNode& node,
                            telemetry::EventLog& events, const EventFilter& filter,
                            const std::vector<telemetry::EventRecord>& kept) {
  const std::uint64_t after = last_received(request, events);
  const std::uint64_t last = kept.empty() ? after : kept.back().id;
  const auto unread = static_cast<std::uint64_t>(
      kept.end() - std::ranges::upper_bound(kept, after, {}, &telemetry::EventRecord::id));
  Json list;
  list.set("last", events.id_text(last));
  if (after != 0 && last > after + unread) list.set("missed", last - after - unread);
  return newest_items(
      request, kept,
      [&](const telemetry::EventRecord& event) {
        return event.id > after && filter.matches(event);
      },
      [&](const telemetry::EventRecord& event) {
        return event_json(event, node, events, request.role);
      },
      std::move(list));
}

HandlerResult get_events(const Request& request, const operations::LocalNode& node,
                         telemetry::EventLog& events, StreamPump& pump) {
  const auto since = query_time(request, "since");
  if (!since) return problem(since.error());
  const auto kept = events.kept();
  auto actor =
      ActorSelector::of(request.query_value("actor"), node, kept, &telemetry::EventRecord::actor);
  if (!actor) return problem(std::move(actor).error());
  EventFilter filter{std::string(request.query_value("type")), *std::move(actor), *since};
  if (wants_to_follow(request)) return follow(request, node, events, pump, std::move(filter));
  return stored_events(request, node, events, filter, kept);
}

HandlerResult get_recent_object(const Request& request, const telemetry::EventLog& events) {
  const std::string_view object = request.query_value("object");
  if (object.empty())
    return problem(Problem::invalid_argument,
                   "object is required: actor/NAME, grain/KIND/NAME, node/NODE or dc/ID");
  Json json;
  json.set("recent", events.is_recent(object));
  return json_response(json);
}

}  // namespace

void add_event_routes(Router& router, const operations::LocalNode& node,
                      telemetry::EventLog& events, StreamPump& pump) {
  router.add("GET", "/v1/events", Role::viewer, [&node, &events, &pump](const Request& request) {
    return get_events(request, node, events, pump);
  });
  router.add("GET", "/v1/recent", Role::viewer,
             [&events](const Request& request) { return get_recent_object(request, events); });
}

}  // namespace goakt::admin
