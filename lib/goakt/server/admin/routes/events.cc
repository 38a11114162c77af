#include "goakt/node/operations/local_node.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/actor_selector.h"
#include "goakt/server/admin/resources/object_stream.h"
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

class EventStreamBody final : public ObjectStream {
 public:
  enum class Client : std::uint8_t {
    is_new,
    continues,
    // Names an event of another run of the node.
    had_other_run,
  };

  EventStreamBody(const operations::LocalNode& node, telemetry::EventLog& events,
                  EventFilter filter, Role role, std::uint64_t after, Client client)
      : node_(node),
        events_(events),
        filter_(std::move(filter)),
        role_(role),
        after_(after),
        client_(client) {}

 protected:
  bool poll() override {
    const Client client = std::exchange(client_, Client::continues);
    // Without the id, a client that loses the connection before the first event would miss others.
    if (client == Client::is_new) put_heartbeat(events_.id_text(after_));
    if (client == Client::had_other_run) {
      Json gap;
      gap.set("type", "gap").set("reason", "the id belongs to another run of the node");
      put(gap, {}, "gap");
    }
    const std::chrono::seconds wait(client == Client::is_new ? 0 : 1);
    const auto tail = events_.after(after_, kAtOnce, wait);
    if (tail.missed > 0) {
      Json gap;
      gap.set("type", "gap").set("missed", tail.missed);
      put(gap, {}, "gap");
    }
    for (const telemetry::EventRecord& event : tail.events) {
      after_ = event.id;
      if (!filter_.matches(event)) continue;
      put(event_json(event, node_, events_, role_), events_.id_text(event.id), event.type);
    }
    return true;
  }

 private:
  static constexpr std::size_t kAtOnce = 256;

  const operations::LocalNode& node_;
  telemetry::EventLog& events_;
  const EventFilter filter_;
  const Role role_;
  std::uint64_t after_;
  Client client_;
};

// Streams events: after the one that the client has received last, if it says so, otherwise
// beginning with as many past events as it asks for.
HandlerResult follow(const Request& request, const operations::LocalNode& node,
                     telemetry::EventLog& events, AdminMetrics& admin_metrics, EventFilter filter) {
  const std::string_view last = request.header("last-event-id");
  if (!last.empty()) {
    const auto id = events.parse_id(last);
    return open_stream<EventStreamBody>(
        request, admin_metrics, node, events, std::move(filter), request.role, id.value_or(0),
        id ? EventStreamBody::Client::continues : EventStreamBody::Client::had_other_run);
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
  return open_stream<EventStreamBody>(request, admin_metrics, node, events, std::move(filter),
                                      request.role, after, EventStreamBody::Client::is_new);
}

HandlerResult stored_events(const Request& request, const operations::LocalNode& node,
                            telemetry::EventLog& events, const EventFilter& filter,
                            const std::vector<telemetry::EventRecord>& kept) {
  const std::uint64_t after = last_received(request, events);
  Json list;
  list.set("last", events.id_text(kept.empty() ? after : kept.back().id));
  if (after != 0 && !kept.empty() && kept.front().id > after + 1)
    list.set("missed", kept.front().id - after - 1);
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
                         telemetry::EventLog& events, AdminMetrics& admin_metrics) {
  const auto since = query_time(request, "since");
  if (!since) return problem(since.error());
  const auto kept = events.kept();
  auto actor =
      ActorSelector::of(request.query_value("actor"), node, kept, &telemetry::EventRecord::actor);
  if (!actor) return problem(std::move(actor).error());
  EventFilter filter{std::string(request.query_value("type")), *std::move(actor), *since};
  if (wants_to_follow(request))
    return follow(request, node, events, admin_metrics, std::move(filter));
  return stored_events(request, node, events, filter, kept);
}

}  // namespace

void add_event_routes(Router& router, const operations::LocalNode& node,
                      telemetry::EventLog& events, AdminMetrics& admin_metrics) {
  router.add("GET", "/v1/events", Role::viewer,
             [&node, &events, &admin_metrics](const Request& request) {
               return get_events(request, node, events, admin_metrics);
             });
}

}  // namespace goakt::admin
